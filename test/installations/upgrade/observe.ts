/** Reads and awaits the installation's state, with the API calls that every release has. */
import { demoRegions } from '../../../demo/setup.ts'
import { until } from '../system/lab/until.ts'
import { api } from './installation.ts'

export const eventually = <T>(what: string, read: Parameters<typeof until<T>>[1]) =>
  until(what, read, { withinMs: 150_000, everyMs: 500 })

/** Returns only `fields`, because later versions add others. */
export async function list<Field extends string>(path: string, ...fields: Field[]) {
  type Row = Record<Field, string | number | null>
  const { data } = await api.get<{ data: Row[] }>(`/v1/${path}?limit=500`)
  return data.map((row) => Object.fromEntries(fields.map((field) => [field, row[field]])) as Row)
}

export const resultsOf = (monitorId: string) =>
  list(`monitors/${monitorId}/results`, 'id', 'probe_id', 'region', 'started_at', 'outcome', 'rtt_ms')

/** Counts only tests that start from now on, because probes deliver earlier results late. */
export async function everyLocationReports(monitorId: string, outcome: 'ok' | 'unreachable'): Promise<void> {
  const now = new Date().toISOString()
  await eventually(`a new test is ${outcome} at every location`, async () => {
    const results = (await resultsOf(monitorId)).filter(({ started_at }) => String(started_at) > now)
    return demoRegions.every((region) => results.some((it) => it.region === region && it.outcome === outcome))
  })
}
