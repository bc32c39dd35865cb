/**
 * When one server takes many monitors down, a person gets the first alert at once and the others in
 * summaries. Each incident still has a notification of its own in the outbox. It is only held for a while,
 * and whichever is sent first takes the waiting ones along.
 */
import { minuteMs } from '../../../common/durations.ts'
import type { Alert, IncidentAlert, PageKind, SummaryAlert } from './alert.ts'
import { type ChannelKind, isSystem } from './channels.ts'

const firstSummaryAfterMs = 2 * minuteMs
/** Also the default interval during an incident, so most recoveries fit into one summary. */
export const summaryEveryMs = 5 * minuteMs
const namesMax = 20

const summarized = ['down', 'acknowledged', 'reminder', 'resolved'] as const
const isSummarized = (kind: PageKind): kind is SummaryAlert['of'] => summarized.some((one) => one === kind)

/** A program gets every incident by itself. */
export const maySummarize = (page: { kind: PageKind; channel: ChannelKind; recipient: string }): boolean =>
  isSummarized(page.kind) && !isSystem(page.channel) && page.recipient !== 'operator'

/** What one address has of the same kind about other incidents at the same server. */
export type Neighbours = {
  /** When the ones that are held are due. */
  held_until_ms: number | null
  /** The latest that has gone out, or is about to, of an incident that is still open. */
  last: { at_ms: number; was_summary: boolean } | null
  /** It was alerted to another incident there, which is still open. */
  others_open: boolean
}

/** Null: it is not held. */
export function heldUntilMs(kind: PageKind, neighbours: Neighbours, nowMs: number): number | null {
  const { held_until_ms, last, others_open } = neighbours
  if (kind === 'resolved') return others_open ? (held_until_ms ?? nowMs + summaryEveryMs) : null
  if (kind === 'acknowledged') return null
  if (held_until_ms !== null || last === null) return held_until_ms
  const untilMs = last.at_ms + (last.was_summary ? summaryEveryMs : firstSummaryAfterMs)
  return untilMs > nowMs ? untilMs : null
}

/** For the team, which looks after many customers. */
export const fullNameOf = ({
  monitor_name,
  customer,
}: Pick<IncidentAlert, 'monitor_name' | 'customer'>): string =>
  customer === undefined || monitor_name.toLowerCase().includes(customer.name.toLowerCase())
    ? monitor_name
    : `${customer.name}: ${monitor_name}`

type Leader = { kind: PageKind; facts: Alert | null; server: string; is_held: boolean }

/** What `leader` says once it speaks for `others` too. */
export function summaryOf({ kind, facts, server, is_held }: Leader, others: readonly Alert[]): Alert | null {
  const all = [facts, ...others].filter((alert) => alert !== null && 'cause' in alert)
  // Two steps of one incident may both be waiting.
  const incidents = [...new Map(all.map((alert) => [alert.code, alert])).values()]
  const [first] = all
  if (first === undefined || incidents.length < 2 || !isSummarized(kind)) return facts
  return {
    type: 'summary',
    of: kind,
    server,
    count: incidents.length,
    is_follow_up: is_held && kind === 'down',
    closed: incidents.filter(({ type }) => type === 'closed').length,
    names: incidents.map(fullNameOf).sort().slice(0, namesMax),
    reason: first.cause,
    since_ms: Math.min(...incidents.map(({ since_ms }) => since_ms)),
    code: first.code,
  }
}

/** Such as "59 more monitors at 192.0.2.25". */
export const subjectOf = ({ count, is_follow_up, server }: SummaryAlert): string =>
  `${count}${is_follow_up ? ' more' : ''} monitors at ${server}`

/** Incidents that a person closed are not known to be up. */
export const wordOf = ({ of, closed, count }: SummaryAlert): string =>
  ({
    down: 'DOWN',
    acknowledged: 'ACKNOWLEDGED',
    reminder: 'STILL DOWN',
    resolved: closed === 0 ? 'UP' : closed === count ? 'CLOSED' : 'UP OR CLOSED',
  })[of]
