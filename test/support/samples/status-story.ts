/** A customer's last three months, as a status page shows them. Everything private has `secret` in it. */
import { dayMs, hourMs, isoTime, minuteMs } from '../../../common/durations.ts'
import { localDayMs } from '../../../coordinator/core/time/local-time.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { addCoverage } from './coverage.ts'
import { addAssignment, addIncident, addProbe, addResult, type RecordedMonitor } from './records.ts'

/** Asks with a key that may manage the customer, and returns the body. */
// biome-ignore lint/suspicious/noExplicitAny: a test reads any member
type Post = (path: string, body: object) => Promise<any>

let codes = 1000

/** Without a length, the outage is still open. */
export async function addOutage(
  sql: Sql,
  monitor: RecordedMonitor,
  probeId: string,
  sinceMs: number,
  minutes: number | null,
): Promise<string> {
  const { id } = await addIncident(sql, monitor, probeId, String(++codes))
  const endMs = minutes === null ? null : sinceMs + minutes * minuteMs
  await sql`
    update incidents set since_at = ${sinceMs}, last_good_at = ${sinceMs - minuteMs}, opened_at = ${sinceMs},
      resolved_at = ${endMs}, first_pass_at = ${endMs},
      cause = cause || '{"text": "mx.secret.example said 451 secret reply"}'
    where id = ${id}`
  if (endMs !== null)
    await sql`update monitor_states set decision = 'up', incident_id = null where monitor_id = ${monitor.id}`
  return id
}

/** Monitors that are up and were tested for `days`, by a probe that has just reported. */
export async function addWatched(sql: Sql, post: Post, customer_id: string, days: readonly number[]) {
  const probe = await addProbe(sql, `secret-${++codes}`)
  const monitors: RecordedMonitor[] = []
  for (const watchedDays of days) {
    const target = { address: `secret${++codes}@secret.example` }
    const monitor = await post('/v1/monitors', {
      customer_id,
      name: `secret ${codes}`,
      kind: 'roundtrip',
      target,
    })
    const sinceMs = Date.now() - watchedDays * dayMs
    await addAssignment(sql, monitor, probe.id)
    await addResult(sql, monitor, probe, { outcome: 'ok', startedMs: Date.now() - 2000, rttMs: 900 })
    await addCoverage(sql, monitor.id, sinceMs, Date.now() + hourMs)
    await sql`
      update monitor_states set decision = 'up', judge_at = null, watched_since = ${sinceMs}
      where monitor_id = ${monitor.id}`
    monitors.push({ id: monitor.id, customer_id })
  }
  await sql`update history set rolled_up_until = date_trunc('hour', now())`
  return { probe, monitors }
}

const names = ['Incoming mail', 'Outgoing mail', 'Mailboxes (IMAP)', 'Newsletter relay']

/**
 * Four monitors, outages with updates, an announcement and planned maintenance, on a page with these
 * settings.
 */
export async function addStatusStory(sql: Sql, post: Post, customer_id: string, settings: object) {
  await sql`update customers set time_zone = 'Europe/Berlin' where id = ${customer_id}`
  const { probe, monitors } = await addWatched(sql, post, customer_id, [100, 100, 100, 41])
  const outage = (index: number, sinceMs: number, minutes: number) =>
    addOutage(sql, monitors[index] as RecordedMonitor, probe.id, sinceMs, minutes)
  const todayMs = localDayMs('UTC', Date.now())
  // A fixed time of day, so that no outage is split between two days, whenever the test runs.
  const morningOf = (daysAgo: number) => todayMs - daysAgo * dayMs + 8 * hourMs
  const diskFullMs = morningOf(6)
  const incidents = [
    await outage(0, diskFullMs, 47),
    await outage(2, diskFullMs + 14 * minuteMs, 25),
    await outage(1, morningOf(23), 6),
    await outage(0, morningOf(58), 9),
    await outage(3, morningOf(17), 132),
  ]
  const starts_at = todayMs + 4 * dayMs + hourMs
  const window = await post('/v1/maintenance-windows', {
    customer_id,
    name: 'secret migration',
    monitor_ids: [monitors[0]?.id, monitors[2]?.id],
    starts_at: isoTime(starts_at),
    ends_at: isoTime(starts_at + 2 * hourMs),
  })
  const shown = monitors.map(({ id }, index) => ({ monitor_id: id, name: names[index] }))
  const page = await post('/v1/status-pages', {
    customer_id,
    title: 'Acme e-mail',
    ...settings,
    monitors: shown,
  })
  const updates: string[] = []
  for (const [minutes, state, text] of [
    [8, 'investigating', 'Incoming messages are delayed, and some mailboxes cannot be opened.'],
    [21, 'identified', 'A disk of the mail server is full. We are adding storage.'],
    [50, 'resolved', 'Mail is flowing again.\nAll delayed messages have been delivered, and none were lost.'],
  ] as const) {
    const { id } = await post('/v1/status-updates', {
      status_page_id: page.id,
      incident_id: incidents[0],
      state,
      text,
    })
    const postedMs = diskFullMs + minutes * minuteMs
    await sql`update status_updates set created_at = ${postedMs} where id = ${id}`
    updates.push(id)
  }
  const ids = [
    customer_id,
    probe.id,
    page.id,
    window.id,
    ...monitors.map(({ id }) => id),
    ...incidents,
    ...updates,
  ]
  return { page, probe, monitors, incidents, ids: ids as string[] }
}
