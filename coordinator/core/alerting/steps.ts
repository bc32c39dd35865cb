/** Takes a subject's due escalation steps, and finds everybody who should have been alerted by now. */
import { hourMs } from '../../../common/durations.ts'
import { patienceMs } from '../evaluation/unconfirmed.ts'
import { firstStep, passedSteps, type StepCursor, stepAfter } from './escalation.ts'
import { isInMaintenance, isInMassOutage, startMs } from './holds.ts'
import type { Contact, Look, Method, Policy, Subject } from './inputs.ts'
import { alertKindOf, counts, has, retryMs } from './notified.ts'
import type { Outcome } from './outcome.ts'
import { namesOf, type Recipients } from './recipients.ts'

export type Scene = { look: Look; out: Outcome; recipients: Recipients }

export type DueMethod = Method & { step: number; round: number }

/** `isAlerting` is false while the subject is held, acknowledged or over. `due` is keyed by address. */
export type Escalated = {
  subject: Subject
  isAlerting: boolean
  due: Map<string, DueMethod>
  contacts: Contact[]
}

/** Other subjects can join an escalation for this long after its last step. */
const joinableMs = hourMs

/** `leaders`: by policy id, the subject whose escalation is running in this group. */
export function escalate(scene: Scene, subject: Subject, leaders: Map<string, Subject>): Escalated {
  const { out, recipients } = scene
  const { policy, progress } = subject
  // Drop an acknowledgement from before the outage was confirmed, unless the escalation had already started.
  if (
    progress.last === undefined &&
    (subject.acknowledged?.at_ms ?? out.nowMs) < (subject.incident?.down_ms ?? 0)
  )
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
  if (isOpen && !isHeld && subject.is_failing) noteLackOfPolicy(scene, subject)
  if (isAlerting && !hadStarted) start(scene, subject, policy, leaders.get(policy.id))
  const isEdited = isAlerting && hadStarted && subject.is_edited
  if (isAlerting) catchUp(scene, subject, policy, isEdited)
  let next = isOpen && policy !== null ? nextStep(scene, subject, policy) : null
  while (isAlerting && progress.last !== undefined && next !== null && out.isDue(subject, next.due_ms)) {
    take(scene, subject, policy, next)
    next = nextStep(scene, subject, policy)
  }
  progress.next = next ?? undefined
  if (isAlerting && next === null && progress.last !== undefined && (hadNext || !hadStarted))
    out.log(subject, 'policy_exhausted')
  if (policy === null || progress.last === undefined)
    return { subject, isAlerting: false, due: new Map(), contacts: [] }
  const isRunning = next !== null || progress.last.taken_ms > out.nowMs - joinableMs
  if (isAlerting && isRunning && subject.incident?.status === 'down' && !leaders.has(policy.id))
    leaders.set(policy.id, subject)
  if (subject.end === null) out.lookAgain(subject, recipients.nextHandoverMs(policy))
  const contacts = passedSteps(policy, progress.last).flatMap((step) => recipients.contactsOf(step))
  return { subject, isAlerting, due: dueMethods(scene, subject, policy), contacts: [...new Set(contacts)] }
}

function noteLackOfPolicy({ out }: Scene, subject: Subject): void {
  const lacks = subject.policy === null && !subject.has_team
  if (lacks && !subject.progress.lacks_policy) out.log(subject, 'no_policy')
  subject.progress.lacks_policy = lacks || undefined
}

/** One outage has one escalation, so a subject adopts the steps that its group has already taken. */
function start(scene: Scene, subject: Subject, policy: Policy, leader: Subject | undefined): void {
  const { look, out } = scene
  const first = nextStep(scene, subject, policy)
  if (subject.incident?.status === 'unconfirmed') out.lookAgain(subject, look.operator.hears_until_ms)
  if (first === null || !out.isDue(subject, first.due_ms) || isInMassOutage(out, subject, look)) return
  if (leader === undefined) {
    take(scene, subject, policy, first)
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

function nextStep({ look, out, recipients }: Scene, subject: Subject, policy: Policy): StepCursor | null {
  const { last, hastened } = subject.progress
  if (last === undefined) {
    const fromMs = startMs(subject, look)
    return fromMs === null ? null : firstStep(policy, fromMs)
  }
  if (hastened !== undefined) return { ...hastened, due_ms: out.nowMs }
  const next = stepAfter(policy, last, last.taken_ms)
  if (next === null) return null
  const putOffMs = subject.incident?.status === 'unconfirmed' ? (subject.incident.put_off?.at_ms ?? 0) : 0
  if (putOffMs > last.taken_ms) return { ...next, due_ms: Math.max(next.due_ms, putOffMs + patienceMs) }
  // If a step reached nobody, take the next one at once. The pause before a new round still applies.
  const kind = alertKindOf(subject)
  const mayReach = ({ address }: Method) =>
    retryMs(
      subject,
      subject.log.filter((entry) => entry.address === address),
      kind,
    ) <= out.nowMs
  const hasReached = has(subject.log, kind, (entry) => counts(entry) && entry.written_ms >= last.taken_ms)
  const isGap = !hasReached && !recipients.methodsOf(policy.steps[last.step]).some(mayReach)
  return isGap && next.round === last.round ? { ...next, due_ms: out.nowMs } : next
}

function take(
  { out, recipients }: Scene,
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
function catchUp(scene: Scene, subject: Subject, policy: Policy, isEdited: boolean): void {
  const { progress } = subject
  const added = [...dueMethods(scene, subject, policy).values()].filter(
    ({ address }) => !Object.hasOwn(progress.asked ?? {}, address),
  )
  const [first] = added
  if (first === undefined) return
  progress.asked = { ...progress.asked, ...Object.fromEntries(added.map(({ address }) => [address, 0])) }
  const to = namesOf(added)
  if (isEdited) scene.out.log(subject, 'policy_changed', { to })
  else scene.out.log(subject, 'paged', { step: first.step, round: first.round, to })
}

/** The methods of all steps taken so far, by address, each with the latest step that includes it. */
function dueMethods({ recipients }: Scene, { progress }: Subject, policy: Policy): Map<string, DueMethod> {
  const passed = progress.last === undefined ? [] : passedSteps(policy, progress.last)
  const methods = passed
    .toSorted((a, b) => a.round - b.round)
    .flatMap(({ step, round, ...targets }) =>
      recipients.methodsOf(targets).map((method) => ({ ...method, step, round })),
    )
  return new Map(methods.map((method) => [method.address, method]))
}
