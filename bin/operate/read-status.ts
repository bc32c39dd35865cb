/** Collects the state of an installation from its API. */

import type { Static } from 'typebox'
import type { Environment } from '../../common/config.ts'
import type { Probe } from '../../coordinator/contract/fleet/probes.ts'
import type { Incident } from '../../coordinator/contract/incidents/incidents.ts'
import type { Counts } from '../../coordinator/contract/monitors/monitors.ts'
import type { ServerWindow } from '../../coordinator/contract/monitors/server-windows.ts'
import type { Readiness } from '../../coordinator/contract/operations/readiness.ts'
import type { Warning } from '../../coordinator/contract/warnings/warnings.ts'
import { askApi, type Page } from '../client/api.ts'

export const listedMax = 500

export type Listed<T> = { data: T[]; complete: boolean }

/** The parts that only the operator may see are null for a customer. */
export type Status = {
  ok: boolean
  monitors: Static<typeof Counts>
  incidents: Listed<Static<typeof Incident>>
  warnings: Listed<Static<typeof Warning>>
  probes: Listed<Probe> | null
  maintenance: Listed<ServerWindow> | null
  readiness: Static<typeof Readiness> | null
}

export async function readStatus(environment: Environment): Promise<Status> {
  async function list<T>(path: string, filter: Record<string, string> = {}): Promise<Listed<T>> {
    const query = new URLSearchParams({ ...filter, limit: String(listedMax) })
    const { data, next_cursor } = await askApi<Page<T>>(environment, `${path}?${query}`)
    return { data, complete: next_cursor === null }
  }
  const isOperator = (await askApi<{ customer_id: string | null }>(environment, 'me')).customer_id === null
  const [monitors, incidents, warnings, probes, maintenance, readiness] = await Promise.all([
    askApi<Status['monitors']>(environment, 'monitors/counts'),
    list<Static<typeof Incident>>('incidents', { open: 'true' }),
    list<Static<typeof Warning>>('findings', { state: 'open', muted: 'false', about: 'all' }),
    isOperator ? list<Probe>('probes') : null,
    isOperator ? list<ServerWindow>('server-windows', { active: 'true' }) : null,
    isOperator ? askApi<Status['readiness']>(environment, 'readiness') : null,
  ])
  const hasOutage = monitors.standings.some(
    ({ standing }) => standing === 'down' || standing === 'unconfirmed',
  )
  return {
    ok: !hasOutage && readiness?.status !== 'failing',
    monitors,
    incidents,
    warnings,
    probes: probes && { ...probes, data: probes.data.filter(({ state }) => state !== 'retired') },
    maintenance,
    readiness,
  }
}
