/** All monitors, the worst first, or those that match a search. */

import { labelsOf } from '../../../core/access/identifiers.ts'
import { amount } from '../../../core/text/numbers.ts'
import type { Monitor } from '../../api/resources.ts'
import { withQuery } from '../../links.ts'
import { CustomerFilter } from '../../parts/filters.tsx'
import { LabelFilter } from '../../parts/labels.tsx'
import { ActionError, Empty, Panel } from '../../parts/panel.tsx'
import { useAction, useNow } from '../../state/hooks.ts'
import { useCustomers } from '../../state/lists.ts'
import { type MonitorList as List, pageRows, useMonitorList } from '../../state/monitors.ts'
import { hasFilter, isTroubled, troubledCount } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { FirstMonitor } from './first-monitor.tsx'
import { MonitorFilter, MonitorSearch } from './monitor-filter.tsx'
import { MonitorTable } from './monitor-table.tsx'

/** Fewer monitors need no search. */
const searchFrom = 8

export function MonitorList() {
  const session = useSession()
  const { state, query, mayAct, route } = session
  const customers = useCustomers()
  const asked = hasFilter(query)
  const list = useMonitorList(query)
  const all = state.counts.monitors
  const { monitors, more } = list
  const found =
    list.from === 'all'
      ? `${amount(monitors.length)}${more === null ? '' : '+'} of ${amount(all)}`
      : undefined
  return (
    <Panel
      title="Monitors"
      note={all > 1 ? (asked ? found : amount(all)) : undefined}
      tools={
        mayAct && (
          <a class="button button-primary" href={withQuery('#/monitors/new', { customer: query.customer })}>
            Add monitor
          </a>
        )
      }
    >
      {(all >= searchFrom || asked || route.params.label) && (
        <div class="finder">
          <MonitorSearch />
          <CustomerFilter customers={customers} />
          <LabelFilter known={[...state.monitors.values()].map(labelsOf)} />
          <MonitorFilter />
        </div>
      )}
      {all === 0 && monitors.length === 0 && <FirstMonitor />}
      {asked && <Searched list={list} />}
      {monitors.length > 0 && <MonitorTable list={list} />}
      {more !== null && <More more={more} left={asked ? null : all - monitors.length} shown={monitors} />}
    </Panel>
  )
}

/** Says which monitors were searched, so that an empty or partial result is not misleading. */
function Searched({ list: { monitors, from, why } }: { list: List }) {
  const { state, query } = useSession()
  const here = `${amount(state.monitors.size)} of ${amount(state.counts.monitors)}`
  if (from === 'all') {
    if (monitors.length > 0) return null
    return (
      <Empty title="No matching monitors.">
        {query.search !== '' && <p>Every word must match a name, test address, host, ID or incident code.</p>}
      </Empty>
    )
  }
  const rest = why ?? 'The rest will be searched when the connection is restored.'
  return (
    <p class="searched" role="status">
      {from === 'asking'
        ? `Searching all ${amount(state.counts.monitors)} monitors…`
        : `Searched only the ${here} monitors already loaded. ${rest}`}
    </p>
  )
}

type MoreProps = { more: () => Promise<void>; left: number | null; shown: readonly Monitor[] }

function More({ more, left, shown }: MoreProps) {
  const { state } = useSession()
  const [doing, load] = useAction(more)
  const now = useNow()
  const troubled = troubledCount(state.counts) - shown.filter((monitor) => isTroubled(monitor, now)).length
  return (
    <div class="more">
      {left !== null && troubled > 0 && (
        <p class="tone-warn strong">
          {amount(troubled)} more {troubled === 1 ? 'needs' : 'need'} attention. Filter by status above, or
          show more.
        </p>
      )}
      <button type="button" class="button button-wide" disabled={doing.state === 'busy'} onClick={load}>
        {doing.state === 'busy'
          ? 'Loading…'
          : `Show ${pageRows} more${left === null ? '' : ` (${amount(left)} left)`}`}
      </button>
      <ActionError of={[doing]} />
    </div>
  )
}
