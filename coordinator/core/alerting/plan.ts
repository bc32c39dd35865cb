/**
 * The alerting engine. It compares what each destination should know with what it has been sent:
 *
 *   subjects ─► groups ─► due steps ─► due notifications per destination ─► messages, and the next run
 *
 * It works from state, not from events, so a late, repeated or unnecessary run is harmless.
 * docs/internals/alerting.md explains the rules.
 */
import { minuteMs } from '../../../common/durations.ts'
import { isSystem } from '../alerts/channels.ts'
import { type Addressee, dueNotifications } from './due.ts'
import { byAge, groupsOf } from './groups.ts'
import type { Entry, IncidentSubject, RunInput, Subject } from './inputs.ts'
import { alertKindOf, has, isQueued } from './notified.ts'
import { Outcome } from './outcome.ts'
import { isPast, reportPast } from './past.ts'
import { Recipients } from './recipients.ts'
import { type Context, type Escalated, escalate } from './steps.ts'
import { followUpUnconfirmed } from './unconfirmed.ts'
import { lateMs, unreachedOf } from './unreached.ts'
import { updateEveryMs, updatePerson } from './updates.ts'
import { alertAbout } from './wording.ts'

/** Active subjects are rechecked this often, in case an input has changed without triggering a run. */
export const recheckMs = 5 * minuteMs

/** `subjects`: copies, with their new progress. */
export type Plan = Pick<Outcome, 'messages' | 'cancelled' | 'events' | 'nextRuns'> & { subjects: Subject[] }

export function planAlerts(input: RunInput): Plan {
  const { now_ms } = input
  const out = new Outcome(now_ms, input.is_team, now_ms + recheckMs)
  const context = { input, out, recipients: new Recipients(input, now_ms + recheckMs) }
  const subjects = input.subjects
    .map((one) => ({ ...one, progress: { ...one.progress, ...(one.is_edited && { edited_ms: now_ms }) } }))
    .toSorted(
      (a, b) => Number(b.progress.last !== undefined) - Number(a.progress.last !== undefined) || byAge(a, b),
    )
  const names = new Map(
    [...input.contacts.values()].flatMap(({ methods }) =>
      methods.flatMap(({ address, contact_name, is_disabled }) =>
        is_disabled ? [] : [[address, contact_name] as const],
      ),
    ),
  )
  for (const group of groupsOf(subjects)) {
    const leaders = new Map<string, Subject>()
    const reported: Subject[] = []
    const members = group.map((subject) =>
      isIncident(subject) && isPast(subject)
        ? reportPast(context, subject, reported)
        : escalate(context, subject, leaders),
    )
    notifyGroup(context, members, names)
    const open = new Map(group.flatMap((one) => (one.end === null ? [[one.id, one] as const] : [])))
    for (const member of members) updateProgress(context, member, open)
  }
  followUpUnconfirmed(
    context,
    subjects.filter(isIncident).filter(({ was_unconfirmed }) => was_unconfirmed),
  )
  const lines = out.messages.flatMap((message) => message.lines)
  // Check later whether the newly queued messages were delivered in time.
  for (const { subject } of lines) out.scheduleRun(subject, now_ms + lateMs)
  for (const subject of new Set(lines.flatMap((line) => (line.kind === 'reminder' ? [line.subject] : []))))
    if (!has(subject.log, 'reminder', () => true)) out.log(subject, 'reminded')
  return { ...out, subjects }
}

const isIncident = (subject: Subject): subject is IncidentSubject => subject.incident !== null

/** `names`: the contact name of each enabled destination, by address. */
function notifyGroup(
  context: Context,
  members: readonly Escalated[],
  names: ReadonlyMap<string, string>,
): void {
  const addressees = new Map<string, Addressee>()
  const logs = members.map(({ subject, due }) => {
    const log = subject.log.filter(({ recipient }) => recipient !== 'operator')
    for (const { recipient, contact_method_id, channel, address } of [...log, ...due.values()]) {
      const contact_name = names.get(address)
      addressees.set(address, {
        recipient,
        contact_method_id,
        channel,
        address,
        ...(contact_name !== undefined && { contact_name }),
      })
    }
    return Map.groupBy(log, ({ address }) => address)
  })
  for (const to of addressees.values()) {
    const theirs = members.map((member, index) => ({
      ...member,
      entries: logs[index]?.get(to.address) ?? [],
    }))
    if (!isSystem(to.channel)) updatePerson(context, to, theirs)
    // A program keeps its own record of each incident, so it gets every event, and none is canceled.
    else
      for (const line of theirs.flatMap((member) => dueNotifications(context, member, to, member.entries)))
        context.out.messages.push({ to, lines: [line], alert: alertAbout(context.input, line) })
  }
}

/** Updates the rest of the subject's progress, and schedules another run unless the subject is finished. */
function updateProgress(
  { out, input }: Context,
  member: Escalated,
  open: ReadonlyMap<string, Subject>,
): void {
  const { subject } = member
  const { progress, log, end } = subject
  const isAlert = ({ kind, recipient }: Entry) =>
    (kind === alertKindOf(subject) || kind === 'past') && recipient !== 'operator'
  const sentMs = log.flatMap((entry) =>
    isAlert(entry) && entry.state === 'sent' ? (entry.sent_ms ?? []) : [],
  )
  progress.alerted_ms = sentMs.length === 0 ? undefined : (progress.alerted_ms ?? Math.min(...sentMs))
  const unreached = unreachedOf(out, member)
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
  // Keep an ended subject while its log entries still affect the time of the group's next update.
  for (const { written_ms, sent_ms } of end === null ? [] : log)
    out.scheduleRun(subject, (sent_ms ?? written_ms) + updateEveryMs)
}
