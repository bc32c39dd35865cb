/** A list of warnings that follows the event stream. */
import type { Finding } from '../api/resources.ts'
import { withQuery } from '../links.ts'
import { type Loading, useLoad } from './hooks.ts'
import { useSession } from './session.tsx'

/** The API's filters, which have the names of the members that they compare. */
export type FindingFilter = Partial<
  Record<'customer_id' | 'monitor_id' | 'state' | 'kind' | 'muted', string | undefined>
>
type Listed = { items: Finding[]; complete: boolean }

/** The newest `count` that match the filter. */
export function useFindings(filter: FindingFilter, count: number): [Loading<Listed>, () => void] {
  const { api, state } = useSession()
  const path = withQuery('/findings', filter)
  // Each complete load drops the changes that were collected, so the list is read again with it.
  const [loading, reload] = useLoad(() => api.list<Finding>(path, count), `${path} ${count} ${state.loads}`)
  if (loading.state !== 'ready') return [loading, reload]
  const { items, complete } = loading.value
  const oldestId = complete ? '' : (items.at(-1)?.id ?? '')
  const current = new Map([...items.map((item) => [item.id, item] as const), ...state.findings])
  const shown = [...current.values()]
    .filter((finding) => finding.id >= oldestId && matches(finding, filter))
    .sort((a, b) => (a.id < b.id ? 1 : -1))
  return [{ state: 'ready', value: { items: shown, complete } }, reload]
}

const matches = (finding: Finding, filter: FindingFilter): boolean =>
  Object.entries(filter).every(
    ([name, value]) => value === undefined || String(finding[name as keyof FindingFilter]) === value,
  )
