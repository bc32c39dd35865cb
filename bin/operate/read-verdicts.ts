/** Asks the coordinator for the monitors that `mailscout status` shows to another monitoring system. */
import type { Environment } from '../../common/config.ts'
import { isUuid } from '../../common/mail/token.ts'
import type { Monitor } from '../../coordinator/contract/monitors/monitors.ts'
import {
  type PluginReason,
  type PluginState,
  pluginStateOf,
} from '../../coordinator/core/monitors/plugin-state.ts'
import { askApi, type Page } from '../client/api.ts'

export type Selection = Partial<Record<'monitor' | 'domain' | 'customer', string | undefined>>

export type Verdict = {
  monitor: Monitor
  state: PluginState
  reason: PluginReason
  last_test_ms: number | null
  /** Of its open incident. */
  cause: string | undefined
  /** The text of each one that is open and not muted. */
  warnings: string[]
}

/** For all requests together, and well within the 60 seconds that Nagios gives a plugin. */
const answerMsMax = 40_000

type Named = { id: string; name: string; external_id: string | null }
type OfMonitor = { monitor_id: string | null }

/** Throws if the coordinator cannot be asked, or a name matches nothing or is ambiguous. */
export async function readVerdicts(
  environment: Environment,
  selection: Selection,
  nowMs: number,
): Promise<Verdict[]> {
  const signal = AbortSignal.timeout(answerMsMax)
  async function all<T>(path: string, filter: Record<string, string | undefined>): Promise<T[]> {
    const items: T[] = []
    let cursor: string | undefined
    do {
      const given = Object.entries({ ...filter, limit: '500', cursor }).filter(
        ([, value]) => value !== undefined,
      )
      const query = new URLSearchParams(given as [string, string][])
      const page = await askApi<Page<T>>(environment, `${path}?${query}`, undefined, signal)
      items.push(...page.data)
      cursor = page.next_cursor ?? undefined
    } while (cursor !== undefined)
    return items
  }
  /** By id, name or external id. */
  async function one<T extends Named>(
    what: string,
    typed: string,
    filter: Record<string, string | undefined> = {},
  ) {
    const wanted = typed.trim()
    if (isUuid(wanted.toLowerCase()))
      return await askApi<T>(environment, `${what}s/${wanted}`, undefined, signal)
    const named = (await all<T>(`${what}s`, { ...filter, search: wanted })).filter(
      ({ name }) => name.toLowerCase() === wanted.toLowerCase(),
    )
    const [first, second] =
      named.length > 0 ? named : await all<T>(`${what}s`, { ...filter, external_id: wanted })
    if (first === undefined) throw new Error(`there is no ${what} with the name or external id "${wanted}"`)
    if (second !== undefined) throw new Error(`several ${what}s are called "${wanted}": give the id`)
    return first
  }
  const customer = selection.customer === undefined ? undefined : await one('customer', selection.customer)
  const filter = { customer_id: customer?.id, domain: selection.domain?.trim().toLowerCase() }
  const monitor =
    selection.monitor === undefined ? undefined : await one<Monitor>('monitor', selection.monitor, filter)
  const monitors = monitor === undefined ? await all<Monitor>('monitors', filter) : [monitor]
  const about = { customer_id: filter.customer_id, monitor_id: monitor?.id }
  const [incidents, warnings] = await Promise.all([
    monitors.some(({ incident_id }) => incident_id !== null)
      ? all<OfMonitor & { cause: { text: string } }>('incidents', { ...filter, ...about, open: 'true' })
      : [],
    monitors.some(({ open_warnings }) => open_warnings > 0)
      ? all<OfMonitor & { text: string }>('findings', { ...about, state: 'open', muted: 'false' })
      : [],
  ])
  const causes = new Map(incidents.map(({ monitor_id, cause }) => [monitor_id, cause.text]))
  const warned = Map.groupBy(warnings, ({ monitor_id }) => monitor_id)
  return monitors.map((each) =>
    verdictOf(
      each,
      causes.get(each.id),
      (warned.get(each.id) ?? []).map(({ text }) => text),
      nowMs,
    ),
  )
}

function verdictOf(monitor: Monitor, cause: string | undefined, warnings: string[], nowMs: number): Verdict {
  const ends = monitor.verdicts.flatMap(({ at }) => (at === null ? [] : Date.parse(at)))
  const last_test_ms = ends.length === 0 ? null : Math.max(...ends)
  const facts = {
    ...monitor,
    is_paused: monitor.pause !== null,
    in_maintenance: monitor.maintenance !== null,
    has_warning: warnings.length > 0,
    last_test_ms,
  }
  return { monitor, ...pluginStateOf(facts, nowMs), last_test_ms, cause, warnings }
}
