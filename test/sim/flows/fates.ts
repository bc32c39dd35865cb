/**
 * What became of each page that was written or should have been, by the log: accepted in time, given up,
 * cancelled, or lost.
 */
import { hourMs } from '../../../common/durations.ts'
import { maintenanceAt } from '../../../coordinator/core/maintenance.ts'
import { tellingMsMax } from '../../../coordinator/flow/alerts/write-pages.ts'
import type { Span } from '../oracle.ts'
import type { FlowHistory, FlowViolation } from './history.ts'
import { endsOf, firstTaken, heardOfLater, isAllClear, type Message } from './messages.ts'
import { noticesBefore } from './notices.ts'
import { endOf, isEnd, phonesOf } from './policy.ts'
import type { ToldEvent, ToldIncident } from './told.ts'

/**
 * `left`: no phone rang for it, for a reason that the log gives, or because the phone heard of a later
 * incident (`overtaken`).
 */
export type Fate = {
  to: string
  kind: string
  writtenMs: number
  /** By then a gateway must have accepted it. */
  dueMs: number
  takenMs: number | null
  left: { why: 'failed' | 'cancelled' | 'overtaken'; atMs: number } | null
}

/**
 * How long a page may take while a coordinator runs and a gateway accepts. That allows for a sender that
 * dies (5 s), one answer in a hundred that is lost (10 s, and 30 s until the next attempt), and the other
 * gateway losing the next one (10 s, and 60 s).
 */
const promptMs = 130_000
/**
 * If the coordinator or the gateways were away, the pause before the next attempt may have grown as long as
 * the time before it (flow/alerts/send-sms.ts doubles each pause, up to an hour). Then the times above count
 * again. Senders that died may have doubled the pause too.
 */
const pauseMs = { min: 480_000, max: 3_600_000 }
/**
 * No page is given up sooner than after eight attempts in half an hour. Each sender that dies costs one of
 * them.
 */
const givenUpMs = { undisturbed: 20 * 60_000, senderDied: 10 * 60_000 }
/** How long the last attempt may have taken. */
const attemptMs = 45_000

export function fatesOf(history: FlowHistory, incident: ToldIncident, messages: readonly Message[]): Fate[] {
  const written = [...writtenByLog(history, incident), ...allClearsDue(history, incident, messages)]
  return [...Map.groupBy(written, ({ to, kind }) => `${kind} ${to}`).values()].flatMap((pages) =>
    fatesOfLike(history, incident, messages, pages),
  )
}

type Written = Pick<Fate, 'to' | 'kind' | 'writtenMs'>

const writtenByLog = ({ setting, windows }: FlowHistory, { events }: ToldIncident): Written[] =>
  events.flatMap(({ type, committedMs, detail }) => {
    if (type !== 'paged') return []
    const kind = String(detail.kind ?? 'down')
    // The notice of a past outage is written at once, and sent after maintenance.
    const writtenMs =
      kind === 'past' ? (maintenanceAt(windows, committedMs)?.ends_ms ?? committedMs) : committedMs
    return phonesOf(setting, detail.to as string[]).map((to) => ({ to, kind, writtenMs }))
  })

/** Everybody who was told of the trouble gets the all-clear. The log does not list them. */
function allClearsDue(history: FlowHistory, incident: ToldIncident, messages: readonly Message[]): Written[] {
  const end = endOf(incident)
  if (end === undefined) return []
  const heardDown = new Set(messages.flatMap(({ told, to }) => (told === 'down' ? to : [])))
  const due = messages.flatMap(({ told, to }) => {
    if (told === 'down') return { to, kind: endsOf[told] }
    // One all-clear per phone, whatever it heard before.
    return told === 'unconfirmed' && !heardDown.has(to) ? { to, kind: endsOf[told] } : []
  })
  const distinct = new Map(due.map((page) => [`${page.kind} ${page.to}`, page]))
  const customerMs = Math.max(
    end.committedMs,
    incident.kind === 'unconfirmed' ? roomMs(history, end.at_ms) : 0,
  )
  return [...distinct.values()].map((page) => ({
    ...page,
    writtenMs: page.kind === endsOf.down ? customerMs : end.committedMs,
  }))
}

/**
 * An unconfirmed incident ends at once, but the customer hears of it only when he has not had too many
 * notices this hour.
 */
function roomMs(history: FlowHistory, endMs: number): number {
  const [, secondNewestMs] = noticesBefore(history, endMs - 1)
  return secondNewestMs === undefined ? 0 : secondNewestMs + hourMs + tellingMsMax
}

/**
 * Matches pages of one kind to one phone with its messages, of which only number and times are known. A
 * page that was given up is taken for the latest that had been tried long enough. Each message is taken for
 * the page that had the least time left.
 */
function fatesOfLike(
  history: FlowHistory,
  incident: ToldIncident,
  messages: readonly Message[],
  pages: readonly Written[],
): Fate[] {
  const end = endOf(incident)
  const [{ to, kind } = { to: '', kind: '' }] = pages
  const words = isAllClearKind(kind) ? [kind, 'closed'] : [kind]
  const rings = firstTaken(
    messages.filter((message) => message.to === to && words.includes(message.told ?? '')),
  )
  const references = rings.map(({ reference }) => reference)
  const fates = pages.map(
    (page): Fate => ({ ...page, dueMs: deadlineMs(history, page), takenMs: null, left: null }),
  )
  const open = () => fates.filter(({ takenMs, left }) => takenMs === null && left === null)
  for (const { type, detail, committedMs } of incident.events) {
    if (
      type !== 'page_failed' ||
      detail.kind !== kind ||
      detail.to !== to ||
      references.includes(String(detail.page_id))
    )
      continue
    const page =
      open().findLast(({ writtenMs }) => isTriedLongEnough(history, writtenMs, committedMs)) ?? open()[0]
    if (page !== undefined) page.left = { why: 'failed', atMs: committedMs }
  }
  for (const { atMs } of rings) {
    // An all-clear before the end is reported as another fault.
    const could = open().filter(({ writtenMs }) => writtenMs <= atMs || isAllClearKind(kind))
    const inTime = could.filter(({ dueMs }) => dueMs >= atMs).sort((a, b) => a.dueMs - b.dueMs)
    const page = inTime[0] ?? could[0]
    if (page !== undefined) page.takenMs = atMs
  }
  if (isAllClearKind(kind)) {
    const atMs = overtakenMs(history, incident, to)
    if (Number.isFinite(atMs)) for (const page of open()) page.left = { why: 'overtaken', atMs }
    return fates
  }
  for (const { type, committedMs, detail } of incident.events) {
    if (type !== 'acknowledged' || Number(detail.pages_cancelled) + turnedBack(incident, committedMs) === 0)
      continue
    for (const page of open())
      if (page.writtenMs <= committedMs) page.left = { why: 'cancelled', atMs: committedMs }
  }
  if (end === undefined) return fates
  for (const page of open()) page.left = { why: 'cancelled', atMs: end.committedMs }
  return fates
}

/**
 * When a phone first heard of a later incident, or may have heard of its end from a gateway that gave no
 * answer. From then on it waits for the end of that incident.
 */
function overtakenMs(history: FlowHistory, incident: ToldIncident, to: string): number {
  const unanswered = history.attempts
    .filter(({ knownMs }) => knownMs === null)
    .map((attempt) => ({ ...attempt, gateway: '' }))
  const ends = heardOfLater({ ...history, taken: unanswered }, incident, to).filter(({ message }) =>
    isAllClear(message),
  )
  return Math.min(...[...heardOfLater(history, incident, to), ...ends].map(({ message }) => message.atMs))
}

/**
 * Pages that nobody needed any more when they were due. An all-clear is needed by every phone that heard of
 * the trouble.
 */
const isTurnedBack = ({ type, detail }: ToldEvent): boolean =>
  type === 'page_cancelled' && !isAllClearKind(String(detail.kind))

const turnedBack = ({ events }: ToldIncident, sinceMs: number): number =>
  events.filter((event) => isTurnedBack(event) && event.committedMs >= sinceMs).length

const isAllClearKind = (kind: string): boolean => (Object.values(endsOf) as string[]).includes(kind)

export function pageFaults(
  history: FlowHistory,
  incident: ToldIncident,
  fates: readonly Fate[],
): FlowViolation[] {
  const cancelled = fates.filter(({ left }) => left?.why === 'cancelled')
  const untraced = cancelled.slice(cancelledByLog(incident))
  return fates.flatMap((fate): FlowViolation[] => {
    const { to, kind, writtenMs, dueMs, takenMs, left } = fate
    const page = `the page ${kind} ${incident.code} to ${to}`
    const lost = (why: string): FlowViolation[] => [
      { kind: isAllClearKind(kind) ? 'no_all_clear' : 'lost_page', atMs: writtenMs, what: `${page} ${why}` },
    ]
    if (takenMs !== null) {
      if (takenMs <= dueMs) return []
      const lateS = Math.round((takenMs - dueMs) / 1000)
      return [{ kind: 'late_page', atMs: writtenMs, what: `${page} was taken ${lateS} s late` }]
    }
    if (left === null) return history.rested ? lost('was never taken, and the log does not say why') : []
    if (dueMs < left.atMs) return lost(`could have been taken before it was ${left.why}`)
    if (left.why === 'overtaken') return []
    if (left.why === 'cancelled') return untraced.includes(fate) ? lost('was not taken back either') : []
    const wasDeaf = history.deafSpans.some(
      ({ fromMs, toMs }) => fromMs <= left.atMs && toMs >= left.atMs - attemptMs,
    )
    if (!wasDeaf) return lost('was given up while a gateway accepted')
    if (isAwaited(incident, fate, left.atMs))
      return lost('was given up while it was so and nobody had acknowledged it')
    return isTriedLongEnough(history, writtenMs, left.atMs) ? [] : lost('was given up too soon')
  })
}

/** Until the incident was acknowledged or over. */
const isAwaited = ({ events }: ToldIncident, { kind }: Fate, atMs: number): boolean =>
  (kind === 'down' || kind === 'unconfirmed') &&
  !events.some((event) => (event.type === 'acknowledged' || isEnd(event)) && event.at_ms <= atMs)

function isTriedLongEnough({ crashesMs }: FlowHistory, writtenMs: number, failedMs: number): boolean {
  const senderDied = crashesMs.some((atMs) => writtenMs <= atMs && atMs <= failedMs)
  return failedMs - writtenMs >= givenUpMs[senderDied ? 'senderDied' : 'undisturbed']
}

/** How many pages were cancelled by the log, at the end of the incident or when they were due after it. */
function cancelledByLog({ events }: ToldIncident): number {
  return events.reduce(
    (sum, event) => sum + Number(isTurnedBack(event)) + Number(event.detail.pages_cancelled ?? 0),
    0,
  )
}

/** After an absence, coordinator and gateway must both be there for a while. */
function deadlineMs({ upSpans, deafSpans, attempts }: FlowHistory, { to, writtenMs }: Written): number {
  // A lost answer may cost a pause that has grown by then, just like a gateway that was away.
  const unanswered = attempts
    .filter((attempt) => attempt.knownMs === null && attempt.to === to && attempt.atMs > writtenMs + promptMs)
    .map(({ atMs }) => ({ fromMs: atMs, toMs: atMs + 1 }))
  const clear = without(upSpans, [...deafSpans, ...unanswered])
  const now = clear.some(({ fromMs, toMs }) => fromMs <= writtenMs && toMs >= writtenMs + promptMs)
  if (now) return writtenMs + promptMs
  for (const { fromMs, toMs } of clear) {
    const bothMs = Math.max(fromMs, writtenMs)
    const retriedMs = Math.min(Math.max(bothMs - writtenMs, pauseMs.min), pauseMs.max) + promptMs
    if (toMs - bothMs >= retriedMs) return bothMs + retriedMs
  }
  return Number.POSITIVE_INFINITY
}

function without(spans: readonly Span[], gaps: readonly Span[]): Span[] {
  return gaps.reduce<Span[]>(
    (rest, gap) =>
      rest.flatMap(({ fromMs, toMs }) =>
        [
          { fromMs, toMs: Math.min(toMs, gap.fromMs) },
          { fromMs: Math.max(fromMs, gap.toMs), toMs },
        ].filter((span) => span.fromMs < span.toMs),
      ),
    [...spans],
  )
}
