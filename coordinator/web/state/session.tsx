/** The session of a signed-in person: state, API and connection, shared with the views by context. */

import { createContext } from 'preact'
import { useContext, useEffect, useLayoutEffect, useMemo, useReducer, useRef, useState } from 'preact/hooks'
import { statuses } from '../../core/monitors/display-status.ts'
import { type Api, type ApiOptions, createApi } from '../api/client.ts'
import { lastWins, runLive, throttle } from '../api/live.ts'
import { errorSentence } from '../api/problem.ts'
import type { Counts, Me, SessionInfo } from '../api/resources.ts'
import { apiUrl } from '../api/routes.ts'
import { browser } from '../browser.ts'
import type { Zone } from '../text/time.ts'
import { statusOf } from '../text/verdicts.ts'
import { reduce } from './reduce.ts'
import { type Routing, useRouting } from './route.ts'
import {
  changesCounts,
  isOfNewCustomer,
  isOutdated,
  listPath,
  type MonitorQuery,
  troubledCount,
  troubledShownMax,
  usableLabel,
} from './select.ts'
import { type Action, initialState, type Snapshot, type State } from './state.ts'

export type SessionOptions = {
  me: Me
  publicUrl: string
  /** The command that runs install.sh, without options. */
  responderInstaller: string
  canSendAlerts: boolean
  hasSmsGateway: boolean
  /** The channels that lack a gateway or an account. */
  unusableChannels: readonly string[]
  isFirstRun: boolean
  /** If true, the dashboard keeps customers and service levels in the background. */
  hasOneCustomer: boolean
  zone: Zone
  /** Called on each load, because another tab may have signed in or a gateway may have been added. */
  onRead: (entrance: SessionInfo) => void
  onRefused: (sentence: string) => void
}

export type Session = Routing &
  SessionOptions & {
    api: Api
    state: State
    dispatch: (action: Action) => void
    /** How far the coordinator's clock is ahead of this device's. */
    serverOffsetMs: number
    mayAct: boolean
    /** Reloads everything. Call it after a change that has no event. */
    reload: () => void
    /** The overview's search, from the URL. */
    query: MonitorQuery
  }

const SessionContext = createContext<Session | null>(null)
export const SessionProvider = SessionContext.Provider

export function useSession(): Session {
  const session = useContext(SessionContext)
  if (session === null) throw new Error('a view was rendered outside of a session')
  return session
}

/** The initial list length. It grows to include all monitors with problems, up to `troubledShownMax`. */
const monitorsFirst = 50
const monitorsMax = 500
const incidentsMax = 500
const notificationsShownMax = 100
const probesMax = 1000
/** The interval of full reloads, which pick up changes that have no event. */
const reloadMs = 5 * 60_000
/** Events come in bursts, so counts are read at most this often. */
const recountMs = 2000

export const createBrowserApi = (onServerClock: ApiOptions['onServerClock'] = () => {}): Api =>
  createApi({
    // Not relative: fetch refuses a URL that inherits a proxy's user and password from that of the page.
    base: location.origin + location.pathname.replace(/\/[^/]*$/, ''),
    fetch: browser.fetch,
    clock: browser,
    randomId: browser.randomId,
    onServerClock,
  })

export function useLiveSession(options: SessionOptions): Session {
  const { me, hasOneCustomer, onRead, onRefused } = options
  const [state, dispatch] = useReducer(reduce, initialState)
  const routing = useRouting()
  const reloaders = useRef({ load() {}, count() {} })
  const [serverOffsetMs, onServerClock] = useState(0)
  const latest = useRef({ state, serverOffsetMs, hasOneCustomer })
  latest.current = { state, serverOffsetMs, hasOneCustomer }
  const api = useMemo(() => createBrowserApi(onServerClock), [])
  // Before the first paint, so that loading does not wait for it.
  useLayoutEffect(() => {
    let loadedAtMs = 0
    const loadLast = lastWins(
      () => Promise.all([loadSnapshot(api, me, latest.current.state), api.entrance()]),
      ([snapshot, entrance]) => {
        loadedAtMs = browser.wallMs()
        dispatch({ type: 'loaded', snapshot })
        if (entrance.me !== null) onRead(entrance)
      },
    )
    const load = async () => {
      dispatch({ type: 'load_started' })
      await loadLast().catch((error: unknown) => {
        dispatch({ type: 'load_failed' })
        throw error
      })
    }
    const recount = async (): Promise<Counts> => {
      const counts = await api.get('/monitors/counts')
      dispatch({ type: 'counted', counts, nowMs: browser.wallMs() })
      return counts
    }
    const recountSoon = throttle(browser, recountMs, () => void recount().catch(() => undefined))
    reloaders.current = { load: () => void load().catch(() => undefined), count: recountSoon }
    return runLive(api, browser, {
      onConnecting: () => dispatch({ type: 'connecting' }),
      load,
      async refresh() {
        const [counts] = await Promise.all([recount(), refreshProbes(api, latest.current.state, dispatch)])
        const { state, serverOffsetMs } = latest.current
        const isOld = browser.wallMs() - loadedAtMs > reloadMs
        if (isOld || isOutdated({ ...state, counts }, browser.wallMs() + serverOffsetMs)) await load()
      },
      onLive: () => dispatch({ type: 'live', nowMs: browser.wallMs() }),
      onEvents(events) {
        const { state, hasOneCustomer } = latest.current
        if (events.some((event) => changesCounts(state, event))) recountSoon()
        dispatch({ type: 'events', events, nowMs: browser.wallMs() })
        if (hasOneCustomer && events.some((event) => isOfNewCustomer(state, event))) reloaders.current.load()
      },
      onLost: (error, retryAtMs) => dispatch({ type: 'lost', retryAtMs, sentence: errorSentence(error) }),
      onRefused: (error) => onRefused(error.message),
    })
  }, [api])
  useRecount(state, reloaders.current.count)
  useLayoutEffect(() => dispatch({ type: 'page_left' }), [routing.route.collection, routing.route.id])
  const { search = '', standing, customer, label } = routing.route.params
  const query = {
    search,
    customer,
    label: usableLabel(label),
    standing: statuses.find((one) => one === standing) ?? null,
  }
  return {
    ...options,
    ...routing,
    api,
    state,
    dispatch,
    serverOffsetMs,
    query,
    mayAct: me.scope !== 'read' && me.suspension === null,
    reload: () => reloaders.current.load(),
  }
}

/**
 * Recounts when a loaded monitor's status changes. A view may fetch the change before its event arrives, and
 * the event then triggers no recount. A full load brings its own counts.
 */
function useRecount({ monitors, loads }: State, recount: () => void): void {
  const notUp = [...monitors.values()].map(statusOf).filter((status) => status !== 'up')
  const counted = useRef(-1)
  useEffect(() => {
    if (counted.current === loads) recount()
    counted.current = loads
  }, [notUp.sort().join(), loads])
}

/** Loads at least as many monitors as were listed before, so that none disappears while the user reads. */
async function loadSnapshot(api: Api, me: Me, { listed }: State): Promise<Snapshot> {
  const worstFirst = listPath()
  const [counts, first, open, notifications, probes] = await Promise.all([
    api.get('/monitors/counts'),
    api.list(worstFirst, Math.min(monitorsMax, Math.max(monitorsFirst, listed.ids.size))),
    api.list(apiUrl('/incidents', { open: true }), incidentsMax),
    api.list('/pages', notificationsShownMax),
    me.customer_id === null ? api.list('/probes', probesMax) : null,
  ])
  const missing = Math.min(troubledShownMax, troubledCount(counts)) - first.items.length
  const rest = missing > 0 && first.next !== null ? await api.list(worstFirst, missing, first.next) : null
  return {
    counts,
    list: {
      monitors: [...first.items, ...(rest?.items ?? [])],
      next: rest === null ? first.next : rest.next,
    },
    open: { incidents: open.items, complete: open.complete },
    notifications: notifications.items,
    probes: probes?.items ?? null,
  }
}

/** There is no event when a probe stops responding, so probes are polled. */
export async function refreshProbes(
  api: Api,
  { probes }: State,
  dispatch: (action: Action) => void,
): Promise<void> {
  if (probes === null) return
  const { items } = await api.list('/probes', probesMax)
  const events = items.map((resource) => ({ kind: 'probe' as const, resource }))
  dispatch({ type: 'events', events, nowMs: browser.wallMs() })
}
