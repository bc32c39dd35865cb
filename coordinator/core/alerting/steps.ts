/** Takes a subject's due escalation steps, and finds everybody who should have been alerted by now. */
import { hourMs } from '../../../common/durations.ts'
import { postponementMs } from '../evaluation/unconfirmed.ts'
import { firstStep, type StepCursor, stepAfter, takenSteps } from './escalation.ts'
import { isInMaintenance, isInMassOutage, startMs } from './holds.ts'
import type { Contact, Method, Policy, RunInput, Subject } from './inputs.ts'
import { alertKindOf, countsAsSent, has, retryMs } from './notified.ts'
import type { Outcome } from './outcome.ts'
import { namesOf, type Recipients } from './recipients.ts'

export type Context = { input: RunInput; out: Outcome; recipients: Recipients }

export type DueMethod = Method & { step: number; round: number }

/**
 * `isAlerting` is false while the subject is held, acknowledged or over. `due` is keyed by address. Once the
 * subject is over, it has only those who are owed a report (past.ts).
 */
export type Escalated = {
  subject: Subject
  isAlerting: boolean
  due: Map<string, DueMethod>
  contacts: Contact[]
}

/** Other subjects can join an escalation for this long after its last step. */
const joinableMs = hourMs

/** `leaders`: by policy id, the subject whose escalation is running in this group. */
export function escalate(context: Context, subject: Subject, leaders: Map<string, Subject>): Escalated {
  const { out, recipients } = context
  const { policy, progress } = subject
  // Drop an acknowledgement from before the outage was detected, unless the escalation had already started.
  const detectedMs = subject.incident?.down_ms ?? subject.incident?.corroborated_ms ?? 0
  if (progress.last === undefined && (subject.acknowledged?.at_ms ?? out.nowMs) < detectedMs)
    subject.acknowledged = null
  const isOpen = subject.end === null && subject.acknowledged === null
  const hadStarted = progress.last !== undefined
  const hadNext = progress.next !== undefined
  const isHeld =
    isOpen &&
    isInMaintenance(
      out,
      subject,
      !hadStarted || (progress.next?.due_ms ?? Number.NaN) <= out.nowMs || subject.is_edited,
    )
  const isAlerting = isOpen && !isHeld && subject.is_failing && policy !== null
  if (isOpen && !isHeld && subject.is_failing) logMissingPolicy(context, subject)
  if (isAlerting && !hadStarted) start(context, subject, policy, leaders.get(policy.id))
  const isEdited = isAlerting && hadStarted && subject.is_edited
  if (isAlerting) catchUp(context, subject, policy, isEdited)
  let next = isOpen && policy !== null ? nextStep(context, subject, policy) : null
  while (isAlerting && progress.last !== undefined && next !== null && out.isDue(subject, next.due_ms)) {
    takeStep(context, subject, policy, next)
    next = nextStep(context, subject, policy)
  }
  progress.next = next ?? undefined
  if (isAlerting && next === null && progress.last !== undefined && (hadNext || !hadStarted))
    out.log(subject, 'policy_exhausted')
  if (policy === null || progress.last === undefined)
    return { subject, isAlerting: false, due: new Map(), contacts: [] }
  const isRunning = next !== null || progress.last.taken_ms > out.nowMs - joinableMs
  if (isAlerting && isRunning && subject.incident?.status === 'down' && !leaders.has(policy.id))
    leaders.set(policy.id, subject)
  if (subject.end === null) out.scheduleRun(subject, recipients.nextHandoverMs(policy))
  const contacts = takenSteps(policy, progress.last).flatMap((step) => recipients.contactsOf(step))
  return { subject, isAlerting, due: dueMethods(context, subject, policy), contacts: [...new Set(contacts)] }
}

function logMissingPolicy({ out }: Context, subject: Subject): void {
  const lacks = subject.policy === null && !subject.has_team
  if (lacks && !subject.progress.lacks_policy) out.log(subject, 'no_policy')
  subject.progress.lacks_policy = lacks || undefined
}

/** One outage has one escalation, so a subject adopts the steps that its series or group has taken. */
function start(context: Context, subject: Subject, policy: Policy, leader: Subject | undefined): void {
  const { input, out } = context
  const first = nextStep(context, subject, policy)
  if (subject.incident?.status === 'unconfirmed') out.scheduleRun(subject, input.operator.reachable_until_ms)
  if (first === null || !out.isDue(subject, first.due_ms) || isInMassOutage(out, subject, input)) return
  const { series } = subject.progress
  if (series?.last !== undefined) {
    subject.progress.last = series.last
    subject.progress.asked = series.asked ?? {}
    return
  }
  if (leader === undefined) {
    takeStep(context, subject, policy, first)
    return
  }
  subject.progress.last = leader.progress.last
  if (subject.mail_system_id === null || subject.mail_system_id !== leader.mail_system_id) return
  subject.progress.joined = leader.id
  out.log(subject, 'joined', {
    monitor_id: leader.monitor_id,
    incident_id: leader.id,
    code: leader.incident?.code,
  })
}

function nextStep({ input, out, recipients }: Context, subject: Subject, policy: Policy): StepCursor | null {
  const { last, hastened, series } = subject.progress
  if (last === undefined) {
    const fromMs = startMs(subject, input)
    if (fromMs === null) return null
    // The first step's delay has passed once in this series.
    const hasWaited = series?.last !== undefined || (series?.alerted ?? []).length > 0
    return hasWaited ? { step: 0, round: 0, due_ms: fromMs } : firstStep(policy, fromMs)
  }
  if (hastened !== undefined) return { ...hastened, due_ms: out.nowMs }
  const next = stepAfter(policy, last, last.taken_ms)
  if (next === null) return null
  const postponedMs = subject.incident?.status === 'unconfirmed' ? (subject.incident.put_off?.at_ms ?? 0) : 0
  if (postponedMs > last.taken_ms)
    return { ...next, due_ms: Math.max(next.due_ms, postponedMs + postponementMs) }
  // If a step reached nobody, take the next one at once. The pause before a new round still applies.
  const kind = alertKindOf(subject)
  const mayReach = ({ address }: Method) =>
    retryMs(
      subject,
      subject.log.filter((entry) => entry.address === address),
      kind,
    ) <= out.nowMs
  const hasReached = has(
    subject.log,
    kind,
    (entry) => countsAsSent(entry) && entry.written_ms >= last.taken_ms,
  )
  const isGap = !hasReached && !recipients.methodsOf(policy.steps[last.step]).some(mayReach)
  return isGap && next.round === last.round ? { ...next, due_ms: out.nowMs } : next
}

function takeStep(
  { out, recipients }: Context,
  subject: Subject,
  policy: Policy,
  { step, round }: StepCursor,
): void {
  const { progress } = subject
  const methods = recipients.methodsOf(policy.steps[step])
  progress.last = { step, round, taken_ms: out.nowMs }
  progress.hastened = undefined
  progress.asked = {
    ...progress.asked,
    ...Object.fromEntries(methods.map(({ address }) => [address, out.nowMs])),
  }
  if (methods.length === 0) out.log(subject, 'nobody_to_page', { step, round })
  else out.log(subject, 'paged', { step, round, to: namesOf(methods) })
}

/** Adds recipients who became due between steps: by an edit, a handover, or joining another escalation. */
function catchUp(context: Context, subject: Subject, policy: Policy, isEdited: boolean): void {
  const { progress } = subject
  const added = [...dueMethods(context, subject, policy).values()].filter(
    ({ address }) => !Object.hasOwn(progress.asked ?? {}, address),
  )
  const [first] = added
  if (first === undefined) return
  progress.asked = { ...progress.asked, ...Object.fromEntries(added.map(({ address }) => [address, 0])) }
  const to = namesOf(added)
  if (isEdited) context.out.log(subject, 'policy_changed', { to })
  else context.out.log(subject, 'paged', { step: first.step, round: first.round, to })
}

/** The methods of all steps taken so far, by address, each with the latest step that includes it. */
function dueMethods({ recipients }: Context, { progress }: Subject, policy: Policy): Map<string, DueMethod> {
  const passed = progress.last === undefined ? [] : takenSteps(policy, progress.last)
  const methods = passed
    .toSorted((a, b) => a.round - b.round)
    .flatMap(({ step, round, ...targets }) =>
      recipients.methodsOf(targets).map((method) => ({ ...method, step, round })),
    )
  const alerted = new Set(progress.series?.alerted)
  const early = (alerted.size === 0 ? [] : policy.steps)
    .flatMap(recipients.methodsOf)
    .filter(({ address }) => alerted.has(address))
    .map((method) => ({ ...method, step: 0, round: 0 }))
  return new Map([...early, ...methods].map((method) => [method.address, method]))
}
