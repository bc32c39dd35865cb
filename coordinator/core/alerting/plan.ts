/**
 * The alerting engine. It compares what each destination should know with what it has been sent:
 *
 *   subjects ─► groups ─► phase ─► due steps ─► due notifications per destination ─► messages, next run
 *
 * It works from state, not from events, so a late, repeated or unnecessary run is harmless.
 * docs/internals/alerting.md explains the rules.
 */
import { minuteMs } from '../../../common/durations.ts'
import { isSystem } from '../notifications/channels.ts'
import { lateMs } from '../notifications/retries.ts'
import type { RunContext } from './context.ts'
import { followDelay } from './delay.ts'
import { type Addressee, owedNotifications, takeDueNotifications } from './due.ts'
import { recoveryAllowedMs, steadyAfterMs } from './flapping.ts'
import { byAge, groupsOf } from './groups.ts'
import type { AlertSubject, IncidentSubject, NotificationEntry, RunInput } from './inputs.ts'
import { alertKindOf, hasNotification, isQueued } from './notified.ts'
import { isPastOutage, notifyOfPastOutage, reportUndelivered } from './past.ts'
import { Recipients } from './recipients.ts'
import { RunOutput } from './run-output.ts'
import { continueSeries } from './series.ts'
import { type DueRecipients, takeDueSteps } from './steps.ts'
import { followUpUnconfirmed } from './unconfirmed.ts'
import { deadlinesOf, unreachedOf } from './unreached.ts'
import { type GroupMember, updatePerson } from './updates.ts'
import { eventAbout } from './wording.ts'

/** Active subjects are rechecked this often, in case an input has changed without triggering a run. */
export const recheckMs = 5 * minuteMs

/** What a run has decided. `subjects` are copies, with their new progress. */
export type AlertPlan = Pick<
  RunOutput,
  'messages' | 'cancelled' | 'carried' | 'events' | 'nextRuns' | 'stepsDue'
> & {
  subjects: AlertSubject[]
}

/**
 * Decides which messages are due for the subjects. `latestMs`: when the next run is, if nothing is due
 * before.
 */
export function planAlerts(input: RunInput, latestMs = input.now_ms + recheckMs): AlertPlan {
  const { now_ms } = input
  const out = new RunOutput(now_ms, input.is_team, latestMs)
  const context = { input, out, recipients: new Recipients(input, latestMs) }
  const subjects = input.subjects
    .map((one) => ({ ...one, progress: { ...one.progress, ...(one.is_edited && { edited_ms: now_ms }) } }))
    .toSorted(
      (a, b) => Number(b.progress.last !== undefined) - Number(a.progress.last !== undefined) || byAge(a, b),
    )
  const contactIds = new Map(
    [...input.contacts.values()].flatMap(({ id, methods }) =>
      methods.flatMap(({ address, is_disabled }) => (is_disabled ? [] : [[address, id] as const])),
    ),
  )
  for (const group of groupsOf(subjects)) planGroup(context, group, contactIds)
  followUpUnconfirmed(
    context,
    subjects.filter(isIncident).filter(({ was_unconfirmed }) => was_unconfirmed),
  )
  const lines = out.messages.flatMap((message) => message.lines)
  // Check later whether the newly queued messages were delivered in time.
  for (const { subject } of lines) out.scheduleRun(subject, now_ms + lateMs)
  for (const subject of new Set(lines.flatMap((line) => (line.kind === 'reminder' ? [line.subject] : []))))
    if (!hasNotification(subject.log, 'reminder', () => true)) out.log(subject, 'reminded')
  return { ...out, subjects }
}

const isIncident = (subject: AlertSubject): subject is IncidentSubject => subject.incident !== null

/** `contactIds`: the contact of each enabled destination, by address. */
function planGroup(
  context: RunContext,
  group: readonly AlertSubject[],
  contactIds: ReadonlyMap<string, string>,
): void {
  const { out } = context
  const byMonitor = Map.groupBy(group.toSorted(byAge), ({ monitor_id }) => monitor_id)
  continueSeries(out, [...byMonitor.values()])
  const leaders = new Map<string, AlertSubject>()
  const members = group.map((subject) => {
    const ofMonitor = byMonitor.get(subject.monitor_id) ?? []
    followDelay(out, subject, ofMonitor)
    const escalated =
      isIncident(subject) && isPastOutage(subject)
        ? notifyOfPastOutage(context, subject)
        : reportUndelivered(context, takeDueSteps(context, subject, leaders))
    return { ...escalated, steady_ms: recoveryAllowedMs(subject, ofMonitor) }
  })
  notifyGroup(context, members, contactIds)
  const open = new Map(group.flatMap((one) => (one.end === null ? [[one.id, one] as const] : [])))
  for (const member of members) updateProgress(context, member, open)
  // A monitor's later outages show what has become of an earlier one, so they must not finish before it.
  for (const subjects of byMonitor.values()) {
    const firstActive = subjects.findIndex(({ id }) => out.nextRuns.has(id))
    if (firstActive >= 0) for (const subject of subjects.slice(firstActive)) out.keep(subject)
  }
}

function notifyGroup(
  context: RunContext,
  members: readonly Omit<GroupMember, 'entries'>[],
  contactIds: ReadonlyMap<string, string>,
): void {
  const addressees = new Map<string, Addressee>()
  const logs = members.map(({ subject, due }) => {
    const log = subject.log.filter(({ recipient }) => recipient !== 'operator')
    for (const { recipient, contact_method_id, channel, address } of [...log, ...due.values()]) {
      const contact_id = contactIds.get(address)
      addressees.set(address, {
        recipient,
        contact_method_id,
        channel,
        address,
        ...(contact_id !== undefined && { contact_id }),
      })
    }
    return Map.groupBy(log, ({ address }) => address)
  })
  for (const to of addressees.values()) {
    const theirs = members.map((member, index) => ({
      ...member,
      entries: logs[index]?.get(to.address) ?? [],
    }))
    if (isSystem(to.channel)) updateProgram(context, to, theirs)
    else updatePerson(context, to, theirs)
  }
}

/** A program keeps its own record of each incident, so it gets every event, and none is canceled. */
function updateProgram({ input, out }: RunContext, to: Addressee, members: readonly GroupMember[]): void {
  const owed = members.flatMap((member) => owedNotifications(input, member, to, member.entries))
  for (const line of takeDueNotifications(out, owed))
    out.messages.push({ to, lines: [line], alert: eventAbout(input, line) })
}

/** Updates the rest of the subject's progress, and schedules another run unless the subject is finished. */
function updateProgress(
  { out, input }: RunContext,
  member: DueRecipients,
  open: ReadonlyMap<string, AlertSubject>,
): void {
  const { subject } = member
  const { progress, log, end } = subject
  const isAlert = ({ kind, recipient }: NotificationEntry) =>
    (kind === alertKindOf(subject) || kind === 'past') && recipient !== 'operator'
  const sentMs = log.flatMap((entry) =>
    isAlert(entry) && entry.state === 'sent' ? (entry.sent_ms ?? []) : [],
  )
  progress.alerted_ms = sentMs.length === 0 ? undefined : (progress.alerted_ms ?? Math.min(...sentMs))
  for (const deadlineMs of deadlinesOf(member, out.nowMs)) out.scheduleRun(subject, deadlineMs)
  const unreached = unreachedOf(member, out.nowMs)
  // A customer's own failed notifications are in the log already.
  if (input.is_team && unreached && !progress.unreached && member.due.size > 0)
    out.log(subject, 'team_unreached')
  progress.unreached = unreached
  if (end === null && open.get(progress.joined ?? '')?.mail_system_id !== subject.mail_system_id)
    progress.joined = undefined
  // An acknowledged warning may stay open for months, and nothing more is sent for it.
  const isOpen =
    end === null && (subject.incident !== null || (subject.acknowledged === null && subject.policy !== null))
  if (isOpen || log.some(isQueued)) out.keep(subject)
  if (subject.drill) out.scheduleRun(subject, subject.drill.ends_ms)
  if (end === null || subject.drill) return
  // An ended subject still affects the time of the group's next update, and the next outage of a series.
  const lastMs = log.reduce((ms, entry) => Math.max(ms, entry.sent_ms ?? entry.written_ms), end.at_ms)
  out.scheduleRun(subject, lastMs + steadyAfterMs)
}
