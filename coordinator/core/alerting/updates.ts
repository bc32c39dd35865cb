/**
 * The messages to one person about one group: the first alert at once, then an update whenever the set of
 * outages changes. At most one message is queued at a time, so they arrive in order.
 */
import { minuteMs } from '../../../common/durations.ts'
import type { NotificationKind } from '../notifications/alert.ts'
import type { RunContext } from './context.ts'
import { awaitsEndOfDelay, currentDelay } from './delay.ts'
import { type Addressee, owedNotifications, takeDueNotifications } from './due.ts'
import type { AlertSubject, NotificationEntry } from './inputs.ts'
import { alertKindOf, believesDown, hasNotification, mayHaveArrived } from './notified.ts'
import type { MessageLine, PlannedMessage, RunOutput } from './run-output.ts'
import type { DueRecipients } from './steps.ts'
import { alertAbout } from './wording.ts'

const firstUpdateMs = 2 * minuteMs
/** Early tests that began together are evaluated within this time after their short timeout. */
export const gatherMs = 4000
/** Equal to the default test interval during an incident, so most recoveries fit into one update. */
export const updateEveryMs = 5 * minuteMs

/** A subject of the group. `entries`: its log entries for this person. `steady_ms`: see flapping.ts. */
export type GroupMember = DueRecipients & { entries: NotificationEntry[]; steady_ms: number }

export function updatePerson(context: RunContext, to: Addressee, members: readonly GroupMember[]): void {
  const { out } = context
  const entries = members.flatMap((member) => member.entries)
  // The end of a warning is not the engine's message, and nothing would write it again.
  const queued = entries.filter(({ state, kind }) => state === 'pending' && kind !== 'warning_cleared')
  let message = nextMessage(context, to, members, false)
  // The result of the delivery will trigger the next run.
  if (entries.some(({ state }) => state === 'sending')) return
  if (queued.length > 0) {
    const isSuperseded =
      message !== null && !['diagnosis', 'acknowledged', 'reminder', 'past'].includes(message.lines[0].kind)
    if (!isSuperseded && !isOutdated(to, members)) return
    for (const { message_id } of queued) out.cancelled.add(message_id)
    const cancel = (entry: NotificationEntry): NotificationEntry =>
      entry.state === 'pending' ? { ...entry, state: 'cancelled' } : entry
    const without = members.map((member) => ({ ...member, entries: member.entries.map(cancel) }))
    message = nextMessage(context, to, without, isSuperseded)
  }
  if (message !== null) out.messages.push(message)
}

const isDown = ({ subject: { incident, end, is_failing, progress }, entries }: GroupMember): boolean =>
  incident !== null &&
  end === null &&
  ((is_failing && (incident.status === 'down' || progress.last !== undefined)) || believesDown(entries))

/** Whether the queued message has become untrue or unwanted. */
function isOutdated(to: Addressee, members: readonly GroupMember[]): boolean {
  const withPending = (...kinds: NotificationKind[]) =>
    members.filter(({ entries }) =>
      entries.some(({ kind, state }) => state === 'pending' && kinds.includes(kind)),
    )
  const aboutOpen = withPending('down', 'diagnosis', 'reminder', 'acknowledged', 'drill')
  if (aboutOpen.some(({ subject }) => subject.end !== null)) return true
  if (withPending('resolved', 'past').length > 0)
    return members.some((one) => isDown(one) && !believesDown(one.entries))
  const alerts = withPending('down', 'warning')
  // A handover or a changed number cancels a message only if it is held, or its delivery is failing.
  const isWanted = ({ subject, due, entries }: GroupMember) =>
    subject.acknowledged === null && (due.has(to.address) || !entries.some(({ is_stuck }) => is_stuck))
  return alerts.length > 0 && !alerts.some(isWanted)
}

function nextMessage(
  context: RunContext,
  to: Addressee,
  members: readonly GroupMember[],
  replacesQueued: boolean,
): PlannedMessage | null {
  const { out, input } = context
  const current = withoutSuperseded(members)
  const unsteady = unsteadyMembers(to, current, out.nowMs)
  for (const [{ subject }, untilMs] of unsteady) delayRecovery(out, subject, untilMs)
  // The outages of a group have one cause, which a reporter shows for one monitor after the other.
  const hasDiagnosis = members.some(
    ({ subject, entries }) => subject.end === null && hasNotification(entries, 'diagnosis'),
  )
  const owed = current
    .filter((member) => !unsteady.has(member))
    .flatMap((member) => owedNotifications(input, member, to, member.entries))
    .filter(({ line }) => line.kind !== 'diagnosis' || !hasDiagnosis)
  const dueByKind = Map.groupBy(takeDueNotifications(out, owed), ({ subject, kind }) =>
    kind === alertKindOf(subject) ? 'down' : kind,
  )
  if (dueByKind.size === 0) return null
  const down = members.filter(isDown)
  const is_update = down.some(({ entries }) => believesDown(entries))
  const earlyTestsMs = down.reduce((ms, { subject }) => Math.max(ms, subject.early_tests_ms ?? 0), 0)
  const spacedMs = is_update && !replacesQueued ? nextUpdateMs(members, earlyTestsMs) : 0
  const gatheredMs = earlyTestsMs - out.nowMs <= gatherMs ? earlyTestsMs : 0
  const recoveries = dueByKind.get('resolved') ?? []
  const missed = missedDuring(recoveries, dueByKind.get('past') ?? [])
  dueByKind.set('resolved', [...recoveries, ...missed])
  // A server's services recover one after another, so a partial recovery waits for the rest.
  const settledMs =
    recoveries.reduce((ms, { subject }) => Math.min(ms, subject.end?.at_ms ?? ms), out.nowMs) + updateEveryMs
  const recoveryMs = down.length === 0 ? delaysSettledMs(members) : Math.max(spacedMs, settledMs)
  const dueMs: [NotificationKind, number][] = [
    // A single outage follows the timing of its policy, without the spacing of updates.
    ['down', Math.max(gatheredMs, down.length <= 1 ? 0 : spacedMs)],
    ['resolved', replacesQueued ? 0 : recoveryMs],
    ['past', spacedMs],
    ['reminder', spacedMs],
    ['acknowledged', 0],
    ['diagnosis', 0],
  ]
  for (const [kind, atMs] of dueMs) {
    const [first, ...more] = dueByKind.get(kind) ?? []
    if (first === undefined) continue
    for (const { subject } of [first, ...more]) out.scheduleRun(subject, atMs)
    if (atMs > out.nowMs) continue
    if (kind === 'diagnosis') return { to, lines: [first, ...more], alert: alertAbout(input, first) }
    const named = [first, ...more].map(({ subject }) => subject)
    if (kind === 'acknowledged' || kind === 'reminder')
      return { to, is_update, lines: [first, ...more], alert: alertAbout(input, first, { named }) }
    const isNamed = new Set(named)
    const systemId = first.subject.mail_system_id
    // An alert omits outages that other people are responsible for. A recovery must list all that remain.
    const concerns = ({ subject, entries }: GroupMember) =>
      kind !== 'down' || believesDown(entries) || (systemId !== null && subject.mail_system_id === systemId)
    const listed = down.filter((one) => isNamed.has(one.subject) || concerns(one))
    const others = listed.filter(({ subject }) => !isNamed.has(subject))
    const ended = kind === 'down' ? recoveries : []
    // Log every outage that the message lists, so that its recovery is reported too.
    const mentioned = others.flatMap(({ subject, entries }): MessageLine[] =>
      believesDown(entries) ? [] : [{ subject, kind: 'down' }],
    )
    const subjectsOf = (list: readonly { subject: AlertSubject }[]) => list.map(({ subject }) => subject)
    return {
      to,
      is_update,
      listed: listed.map(({ subject }) => subject.id),
      lines: [first, ...more, ...ended, ...mentioned],
      alert: alertAbout(input, first, { named, stillDown: subjectsOf(others), ended: subjectsOf(ended) }),
    }
  }
  return null
}

/** A backlog clears for one domain after another, so the UP that follows a SLOW waits for the others. */
function delaysSettledMs(members: readonly GroupMember[]): number {
  const recovered = members.filter(({ subject }) => subject.end !== null)
  const isDelayed = recovered.some(({ subject }) => currentDelay(subject)?.state === 'ongoing')
  if (!isDelayed || recovered.some(({ entries }) => believesDown(entries))) return 0
  const firstOverMs = recovered
    .filter(({ subject, entries }) => awaitsEndOfDelay(subject, entries))
    .reduce((ms, { subject }) => Math.min(ms, subject.progress.delay_over_ms ?? ms), Number.POSITIVE_INFINITY)
  return firstOverMs + updateEveryMs
}

/** Unreported failures from the time of a reported outage are named in its recovery, to save a message. */
function missedDuring(recoveries: readonly MessageLine[], past: readonly MessageLine[]): MessageLine[] {
  const fromMs = recoveries.reduce(
    (ms, { subject }) => Math.min(ms, subject.opened_ms),
    Number.POSITIVE_INFINITY,
  )
  const untilMs = recoveries.reduce((ms, { subject }) => Math.max(ms, subject.end?.at_ms ?? 0), 0)
  return past.filter(
    ({ subject: { opened_ms, end, progress } }) =>
      progress.past === undefined && opened_ms <= untilMs && (end?.at_ms ?? 0) >= fromMs,
  )
}

/**
 * The flapping monitors whose UP or WAS DOWN must wait, and until when. Those that become steady within one
 * update's time share a message.
 */
function unsteadyMembers(
  to: Addressee,
  members: readonly GroupMember[],
  nowMs: number,
): Map<GroupMember, number> {
  const recovered = members.filter(
    ({ subject, entries, due, steady_ms }) =>
      steady_ms > 0 && subject.end !== null && (believesDown(entries) || due.has(to.address)),
  )
  const times = recovered.map(({ steady_ms }) => steady_ms).toSorted((a, b) => a - b)
  const togetherMs = times.findLast((ms) => ms <= (times[0] ?? 0) + updateEveryMs) ?? 0
  const waits = recovered.map((member) => [member, Math.max(member.steady_ms, togetherMs)] as const)
  return new Map(waits.filter(([, untilMs]) => untilMs > nowMs))
}

function delayRecovery(out: RunOutput, subject: AlertSubject, untilMs: number): void {
  out.keep(subject)
  out.scheduleRun(subject, untilMs)
  if (!subject.progress.recovery_waits) out.log(subject, 'all_clear_waits')
  subject.progress.recovery_waits = true
}

/** If the person was alerted to a later outage of the same monitor, only that one's recovery is reported. */
function withoutSuperseded(members: readonly GroupMember[]): GroupMember[] {
  const newestMs = new Map<string, number>()
  for (const { subject, entries } of members)
    if (hasNotification(entries, 'down', ({ state, in_doubt }) => state === 'sent' || in_doubt))
      newestMs.set(subject.monitor_id, Math.max(subject.opened_ms, newestMs.get(subject.monitor_id) ?? 0))
  return members.filter(
    ({ subject, entries }) =>
      !(believesDown(entries) || subject.incident?.flapping) ||
      subject.opened_ms >= (newestMs.get(subject.monitor_id) ?? 0),
  )
}

/** If early tests are under way, the first update follows their results, so that it is the only one. */
function nextUpdateMs(members: readonly GroupMember[], earlyTestsMs: number): number {
  let dueMs = 0
  for (const entry of members.flatMap(({ entries }) => entries)) {
    if (entry.kind === 'acknowledged' || entry.kind === 'diagnosis' || !mayHaveArrived(entry)) continue
    const sentMs = entry.sent_ms ?? entry.written_ms
    const awaitsTests = earlyTestsMs > sentMs && earlyTestsMs <= sentMs + updateEveryMs
    const firstMs = awaitsTests ? earlyTestsMs : sentMs + firstUpdateMs
    dueMs = Math.max(dueMs, entry.is_update ? sentMs + updateEveryMs : firstMs)
  }
  return dueMs
}
