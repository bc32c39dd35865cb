/** Hooks that get a monitor by id or search for monitors, loading them if necessary. */

import { useRef, useState } from 'preact/hooks'
import { filterIdsMax } from '../../core/monitors/search-words.ts'
import type { Monitor } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { type Loading, useDebounced, useLoad, useNow, useRound } from './hooks.ts'
import {
  type Group,
  groupKey,
  hasFilter,
  listedMonitors,
  listPath,
  type MonitorQuery,
  monitorsInOrder,
  monitorsOfGroup,
  searchMonitors,
  versionOf,
} from './select.ts'
import { useSession } from './session.tsx'
import { needsSummary, type Summaries } from './summaries.ts'

export function useFetchMonitor(id: string): () => Promise<void> {
  const { api, dispatch } = useSession()
  return async () => {
    const monitor = await api.get(apiUrl('/monitors/:id', { id }))
    dispatch({ type: 'monitors_loaded', monitors: [monitor] })
  }
}

/** Loads a monitor's newest results into the state. */
export function useFetchResults() {
  const { api, dispatch } = useSession()
  return async (monitorId: string, countMax: number, since?: string) => {
    const path = apiUrl('/monitors/:id/results', { id: monitorId, since })
    const page = await api.list(path, countMax)
    dispatch({ type: 'results_loaded', monitorId, results: page.items })
    return page
  }
}

/** Returns a monitor by id, and loads it if it is `needed` and missing. */
export function useMonitor(
  id: string,
  needed = true,
): {
  monitor: Monitor | undefined
  loading: Loading<void>
  reload: () => void
} {
  const { state } = useSession()
  const known = state.monitors.get(id)
  // A new snapshot may lack this monitor. Show its last known state until it is fetched again.
  const last = useRef(known)
  if (known !== undefined) last.current = known
  const [loading, reload] = useLoad(
    useFetchMonitor(id),
    needed && state.loaded && known === undefined ? `${id} ${state.loads}` : null,
  )
  return { monitor: known ?? (loading.state === 'failed' ? undefined : last.current), loading, reload }
}

export const pageRows = 50
const searchDelayMs = 250

/** Statuses change in bursts, so summaries are requested at most this often. */
const summariesMs = 2000

/** Loads the summaries that did not come with the list, or are outdated. */
export function useSummaries(monitors: readonly Monitor[]): Summaries {
  const { api, state, dispatch } = useSession()
  const ids = monitors.filter((monitor) => needsSummary(state, monitor)).map(({ id }) => id)
  useLoad(
    async () => {
      const { items } = await api.list(listPath({ ids: ids.slice(0, filterIdsMax).join() }), pageRows)
      dispatch({ type: 'summaries_loaded', monitors: items })
    },
    ids.length > 0 && state.link.state === 'live' ? '' : null,
    useRound(summariesMs),
  )
  return state.summaries
}

/** The monitors of a domain or mail system, worst first. They may be beyond the loaded part of the list. */
export function useGroup(of: Group) {
  const { api, state, dispatch } = useSession()
  const [rows, setRows] = useState(pageRows)
  const isListed = state.listed.next === null
  const [loading, reload] = useLoad(
    async () => {
      const page = await api.list(listPath({ customer_id: of.customer_id, group: of.group }), rows)
      dispatch({ type: 'monitors_loaded', monitors: page.items })
      return page
    },
    isListed ? null : `${groupKey(of)} ${rows} ${state.loads}`,
  )
  const page = !isListed && loading.state === 'ready' ? loading.value : undefined
  // A new snapshot may lack them. Show their last known state until they are fetched again.
  const known = new Map([...(page?.items ?? []).map((one) => [one.id, one] as const), ...state.monitors])
  return {
    monitors: monitorsOfGroup({ monitors: known }, of),
    more: page?.next ? async () => setRows(rows + pageRows) : null,
    loading: isListed || page ? null : loading,
    reload,
  }
}

/** Like `useGroup`, with the monitors that test a domain of that name from within another mail system. */
export function useMonitorsOfDomain(of: Group) {
  const { api, state, dispatch } = useSession()
  const [rows, setRows] = useState(pageRows)
  const [loading, reload] = useLoad(
    async () => {
      const page = await api.list(listPath({ customer_id: of.customer_id, domain: of.group }), rows)
      dispatch({ type: 'monitors_loaded', monitors: page.items })
      return page
    },
    `${groupKey(of)} ${rows}`,
    versionOf(state),
  )
  const page = loading.state === 'ready' ? loading.value : undefined
  const present = (page?.items ?? []).filter(({ id }) => !state.deleted.has(id))
  return {
    monitors: monitorsInOrder(present.map((one) => state.monitors.get(one.id) ?? one)),
    more: page?.next ? async () => setRows(rows + pageRows) : null,
    loading: page ? null : loading,
    reload,
  }
}

export type MonitorList = {
  monitors: readonly Monitor[]
  /** Loads the next page of the list; null if it is complete. */
  more: (() => Promise<void>) | null
  /** `here` means that only loaded monitors were searched, because the coordinator is not responding. */
  from: 'all' | 'asking' | 'here'
  /** Why the coordinator's search failed, if known. */
  why: string | null
}

/** The loaded part of the monitor list, worst first. With a query, the coordinator's search results. */
export function useMonitorList(query: MonitorQuery): MonitorList {
  const { api, state, dispatch } = useSession()
  const found = useFound(query)
  if (hasFilter(query)) return found
  const { next } = state.listed
  const more = async () => {
    const { items, next: after } = await api.list(listPath(), pageRows, next)
    dispatch({ type: 'list_continued', page: { monitors: items, next: after } })
  }
  return { monitors: listedMonitors(state), more: next === null ? null : more, from: 'all', why: null }
}

type Found = { path: string; monitors: readonly Monitor[]; next: string | null }

/** The coordinator's search results. Until they arrive, the matches among the loaded monitors. */
function useFound(query: MonitorQuery): MonitorList {
  const { api, state, dispatch } = useSession()
  const now = useNow()
  const path = searchPath(query)
  const asked = useDebounced(path, searchDelayMs)
  const [wanted, setWanted] = useState({ path, rows: pageRows })
  const rows = wanted.path === path ? wanted.rows : pageRows
  const isLive = state.link.state === 'live'
  const [loading] = useLoad(
    async (): Promise<Found> => {
      const { items, next } = await api.list(asked || listPath(), rows)
      dispatch({ type: 'monitors_loaded', monitors: items })
      return { path: asked, monitors: items, next }
    },
    asked === '' || !isLive ? null : `${asked} ${rows}`,
    versionOf(state),
  )
  if (isLive && loading.state === 'ready' && loading.value.path === path) {
    const { monitors, next } = loading.value
    const more = async () => setWanted({ path, rows: monitors.length + pageRows })
    const current = monitors.map((monitor) => state.monitors.get(monitor.id) ?? monitor)
    return { monitors: current, more: next === null ? null : more, from: 'all', why: null }
  }
  const why = loading.state === 'failed' ? loading.sentence : null
  const monitors = path === '' ? [] : searchMonitors(state, query, now)
  return { monitors, more: null, from: isLive && why === null ? 'asking' : 'here', why }
}

/** Empty without a query. */
function searchPath(query: MonitorQuery) {
  const { search, standing, customer, label } = query
  return hasFilter(query) ? listPath({ search, standing: standing ?? '', customer_id: customer, label }) : ''
}
