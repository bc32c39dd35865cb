/** All monitors, the worst first, or those that match a search. */

import { useEffect, useRef, useState } from 'preact/hooks'
import { amount } from '../../../core/text/numbers.ts'
import type { Monitor, Result } from '../../api/resources.ts'
import { monitorHref, withQuery } from '../../links.ts'
import { CustomerFilter } from '../../parts/filters.tsx'
import { Badge } from '../../parts/mark.tsx'
import { ActionError, Empty, Panel } from '../../parts/panel.tsx'
import { Spark } from '../../parts/spark.tsx'
import { VerdictChips } from '../../parts/votes.tsx'
import { useAction, useNow } from '../../state/hooks.ts'
import { useCustomers } from '../../state/lists.ts'
import { type MonitorList as List, pageRows, useMonitorList } from '../../state/monitors.ts'
import {
  byCustomer,
  bySystem,
  hasFilter,
  isTroubled,
  showsCustomers,
  troubledCount,
} from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { targetName } from '../../text/kinds.ts'
import { statusReason } from '../../text/reasons.ts'
import { noAlertsMark } from '../../text/time-to-alert.ts'
import { statusMark, statusOf } from '../../text/verdicts.ts'
import { DayBars } from '../day-bars.tsx'
import { FirstMonitor } from './first-monitor.tsx'
import { MaintenanceBadge } from './maintenance.tsx'
import { MonitorFilter, MonitorSearch } from './monitor-filter.tsx'
import { MonitorTable } from './monitor-table.tsx'

/** Fewer monitors need no search, and there is room to show each in detail. */
const searchFrom = 8

export function MonitorList() {
  const session = useSession()
  const { state, query, mayAct } = session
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
      {(all >= searchFrom || asked) && (
        <div class="finder">
          <MonitorSearch />
          <CustomerFilter customers={customers} />
          <MonitorFilter />
        </div>
      )}
      {all === 0 && monitors.length === 0 && <FirstMonitor />}
      {asked && <Searched list={list} />}
      {monitors.length > 0 && all >= searchFrom && <MonitorTable list={list} />}
      {monitors.length > 0 && all < searchFrom && (
        <ul class="monitors">
          {showsCustomers(session) ? (
            <ByCustomer monitors={monitors} />
          ) : (
            <BySystem monitors={monitors} />
          )}{' '}
        </ul>
      )}
      {more !== null && <More more={more} left={asked ? null : all - monitors.length} shown={monitors} />}
    </Panel>
  )
}

/** Says which monitors were searched, so that an empty or partial result is not misleading. */
function Searched({ list: { monitors, from, why } }: { list: List }) {
  const { state } = useSession()
  const here = `${amount(state.monitors.size)} of ${amount(state.counts.monitors)}`
  if (from === 'all') {
    if (monitors.length > 0) return null
    return (
      <Empty title="No matching monitors.">
        <p>Every word must match a name, test address, host, customer, ID or incident code.</p>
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

function ByCustomer({ monitors }: { monitors: readonly Monitor[] }) {
  const now = useNow()
  return byCustomer(monitors, now).map((its) => {
    const [first] = its
    return (
      first && (
        <li key={`${first.customer_id} ${isTroubled(first, now)}`}>
          <p class="monitor-customer">
            <a href={withQuery('#/', { customer: first.customer_id })}>{first.customer_name}</a>
          </p>
          <ul>
            <BySystem monitors={its} />
          </ul>
        </li>
      )
    )
  })
}

function BySystem({ monitors }: { monitors: readonly Monitor[] }) {
  return bySystem(monitors).map((together) => (
    <SystemGroup key={together[0]?.mail_system_id ?? together[0]?.id} monitors={together} />
  ))
}

/** The monitors of one mail system below its name, or a single monitor without a mail system. */
function SystemGroup({ monitors }: { monitors: readonly Monitor[] }) {
  const rows = monitors.map((monitor) => <MonitorRow key={monitor.id} monitor={monitor} />)
  const name = monitors[0]?.mail_system_name
  if (!name) return rows
  return (
    <li class="monitor-system">
      <p>{name}</p>
      <ul>{rows}</ul>
    </li>
  )
}

function MonitorRow({ monitor }: { monitor: Monitor }) {
  const row = useRef<HTMLLIElement>(null)
  const seen = useSeen(row)
  const results = useRecentResults(monitor.id, seen)
  const mark = statusMark(statusOf(monitor), monitor.kind)
  const noAlerts = noAlertsMark(monitor)
  return (
    <li class="monitor" ref={row}>
      <div class="monitor-name">
        <h3>
          <a href={monitorHref(monitor.id)}>{monitor.name}</a>
        </h3>
        <p class="address">
          {monitor.kind !== 'roundtrip' && <span class="kind">{monitor.kind.toUpperCase()}</span>}
          {targetName(monitor)}
        </p>
      </div>
      <div class="monitor-state">
        <MaintenanceBadge monitor={monitor} />
        <Badge mark={mark} />
        {noAlerts !== null && <Badge mark={noAlerts} />}
        <p class="quiet small">
          {monitor.decision_reason === null
            ? mark.meaning
            : statusReason(monitor.decision_reason, monitor.kind)}
        </p>
      </div>
      <div class="monitor-spark">
        {results === undefined ? (
          <div class="spark" />
        ) : (
          <Spark results={results} acceptEcho={monitor.accept_echo} />
        )}
        <div class="days-row">
          <span aria-hidden="true">30 d</span>
          <DayBars monitor={monitor} seen={seen} />
        </div>
      </div>
      {!monitor.pause && <VerdictChips verdicts={monitor.verdicts} kind={monitor.kind} />}
    </li>
  )
}

const sparkResults = 60

/** A row loads its sparkline and day bars only once it scrolls into view, because the list may be long. */
function useSeen(row: { current: HTMLLIElement | null }): boolean {
  const [seen, setSeen] = useState(false)
  useEffect(() => {
    if (row.current === null) return
    const observer = new IntersectionObserver(
      (entries) => entries.some((entry) => entry.isIntersecting) && setSeen(true),
      {
        rootMargin: '600px',
      },
    )
    observer.observe(row.current)
    return () => observer.disconnect()
  }, [row])
  return seen
}

function useRecentResults(monitorId: string, seen: boolean): readonly Result[] | undefined {
  const { api, state, dispatch } = useSession()
  const { loads } = state
  // Fetch again after each full load, because results may have been missed before it.
  useEffect(() => {
    if (!seen) return
    api
      .list<Result>(`/monitors/${encodeURIComponent(monitorId)}/results`, sparkResults)
      .then(({ items }) => dispatch({ type: 'results_loaded', monitorId, results: items }))
      // The sparkline is optional, so errors are ignored.
      .catch(() => undefined)
  }, [api, dispatch, monitorId, seen, loads])
  return state.results.get(monitorId)
}
