import { amount } from '../../../core/text/numbers.ts'
import type { Counts } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Segments } from '../../parts/segments.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { type DisplayStatus, statusMark } from '../../text/verdicts.ts'

export function MonitorSearch() {
  const { query, setParams, hasOneCustomer } = useSession()
  const searched = hasOneCustomer ? 'Name, address, code' : 'Name, address, customer, code'
  return (
    <label class="search">
      <span class="hidden">Search monitors: {searched.toLowerCase()}</span>
      <input
        type="search"
        placeholder={searched}
        maxLength={400}
        value={query.search}
        onInput={(event) => setParams({ search: event.currentTarget.value })}
      />
    </label>
  )
}

type Choice = Counts['standings'][number]['standing'] | 'all'
const text: Partial<Record<Choice, string>> = { all: 'All', maintenance: 'Maintenance' }
const word = (choice: Choice): string => text[choice] ?? statusMark(choice as DisplayStatus).word

/** One option per status that some monitor has. The selected option stays even if its count drops to zero. */
export function MonitorFilter() {
  const { api, state, query, setParams } = useSession()
  const { customer } = query
  const [own] = useLoad(
    () => api.get(apiUrl('/monitors/counts', { customer_id: customer })),
    customer ? customer + JSON.stringify(state.counts) : null,
  )
  const { monitors, standings } = customer && own.state === 'ready' ? own.value : state.counts
  const counted = new Map<Choice, number>([
    ['all', monitors],
    ...standings.map((count) => [count.standing, count.monitors] as const),
  ])
  const chosen = query.standing ?? 'all'
  if (!counted.has(chosen)) counted.set(chosen, 0)
  if (counted.size < 3 && chosen === 'all') return null
  return (
    <div class="filter">
      <Segments
        legend="Filter by status"
        name="standing"
        options={[...counted].map(([value, count]) => ({ value, label: `${word(value)} ${amount(count)}` }))}
        value={chosen}
        onChange={(choice) => setParams({ standing: choice === 'all' ? '' : choice })}
      />
    </div>
  )
}
