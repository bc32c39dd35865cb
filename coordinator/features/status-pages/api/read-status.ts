/** Reads the data for a status page with a fixed number of statements, however many monitors it has. */
import { Value } from 'typebox/value'
import { isoTime } from '../../../../common/durations.ts'
import { isActive } from '../../../core/monitors/maintenance.ts'
import { byCoverage } from '../../../core/monitors/maintenance-coverage.ts'
import type { TaskContext } from '../../../flow/heavy-work.ts'
import { databaseNowMs } from '../../../store/db/clock.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { isCutOff, readPasts } from '../../../store/history/past.ts'
import { currentWindows } from '../../../store/monitors/maintenance.ts'
import type { Branding } from '../../../store/settings/branding.ts'
import { PublicStatus } from '../contract/public-status.ts'
import { fileNames, urlOf } from '../core/address.ts'
import { statusOf, worstOf } from '../core/current.ts'
import { periodOf, recentDays, uptimeByDay } from '../core/days.ts'
import { plannedMaintenance, publicIncidents } from '../core/events.ts'
import { findStatusPage, type PageAddress, readFormerListings } from '../store/pages.ts'
import { readEvaluated, readTimeZone } from '../store/present.ts'
import { updatesOfPage } from '../store/updates.ts'
import { copyOf } from './files.ts'

type Wanted = { page: PageAddress; branding: Branding }

export async function renderStatus({ database, setup }: TaskContext, { page, branding }: Wanted) {
  const status = await database.asCustomer(page.customer_id, async (sql) =>
    readStatus(sql, page, { publicUrl: setup.publicUrl, branding }, await databaseNowMs(sql)),
  )
  return status && copyOf(status, page.slug !== null)
}

export const statusTask = { module: import.meta.url, run: renderStatus }

/** Null if the page is no longer published at this URL, so that the old link cannot reveal the new one. */
export async function readStatus(
  sql: Sql,
  address: PageAddress,
  { publicUrl, branding }: { publicUrl: string; branding: Branding },
  nowMs: number,
): Promise<PublicStatus | null> {
  const { customer_id } = address
  const page = await findStatusPage(sql, customer_id, address.id)
  const url = urlOf(address, publicUrl)
  if (!page?.published || urlOf(page, publicUrl) !== url) return null
  const time_zone = await readTimeZone(sql, customer_id)
  const days = recentDays(time_zone, nowMs)
  const keys = page.monitors.map(({ monitor_id }) => ({ customer_id, id: monitor_id }))
  const states = await readEvaluated(sql, keys)
  const period = periodOf(days)
  const former = Map.groupBy(
    (await readFormerListings(sql, page)).filter(({ until_ms }) => until_ms >= period.start_ms),
    ({ monitor_id }) => monitor_id,
  )
  const everShown = [...new Set([...keys.map(({ id }) => id), ...former.keys()])]
  const pasts = await readPasts(
    sql,
    everShown.map((id) => ({ customer_id, id })),
    period,
  )
  const listed = everShown.flatMap((id) => {
    const past = pasts.get(id)
    const name = page.monitors.find(({ monitor_id }) => monitor_id === id)?.name ?? null
    return past ? [{ name, past, former: former.get(id) ?? [] }] : []
  })
  const windowsOf = byCoverage(await currentWindows(sql, keys), (windows) => windows)
  const known = page.monitors.flatMap(({ monitor_id: id, name }) => {
    const state = states.get(id)
    const past = pasts.get(id)
    return state && past ? [{ name, state, past, windows: windowsOf({ customer_id, id }) }] : []
  })
  const monitors = known.map(({ name, state, past, windows }) => ({
    name,
    status: statusOf(
      state,
      windows.some((window) => isActive(window, nowMs)),
      nowMs,
    ),
    ...uptimeByDay(days, past, isCutOff(past)),
  }))
  const status: PublicStatus = {
    title: page.title,
    url,
    operator: { name: branding.name, logo_url: branding.logo && url + fileNames.logo },
    time_zone,
    updated_at: isoTime(nowMs),
    status: worstOf(monitors),
    monitors,
    incidents: publicIncidents(listed, await updatesOfPage(sql, page), period),
    maintenance: plannedMaintenance(known, nowMs),
  }
  // TypeScript allows extra fields, so remove any that are not in the public schema.
  return Value.Clean(PublicStatus, status) as PublicStatus
}
