/** Takes the steps of one subject that are due, and finds everybody who should know of it by now. */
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

/** `isAlerting`: false while it is held, acknowledged or over. `due` is by address. */
export type Escalated = {
  subject: Subject
  isAlerting: boolean
  due: Map<string, DueMethod>
  contacts: Contact[]
}

/** After its last step, an escalation is still joined for this long. */
const joinableMs = hourMs

/** `leaders`: by policy, the escalation that runs in this group. */
export function escalate(scene: Scene, subject: Subject, leaders: Map<string, Subject>): Escalated {
  const { out, recipients } = scene
  const { policy, progress } = subject
  // Whoever acknowledged before anybody was alerted did not know that the outage would be confirmed.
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

/** One outage is one escalation, so a subject follows the steps that its group has taken already. */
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
  // Nobody waits for the answer to a step that has reached nobody. A new round still has its pause.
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

/** Whoever has become due without a step: by an edit, a handover, or because the subject joined others. */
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

/** Each with the latest step that names it. */
function dueMethods({ recipients }: Scene, { progress }: Subject, policy: Policy): Map<string, DueMethod> {
  const passed = progress.last === undefined ? [] : passedSteps(policy, progress.last)
  const methods = passed
    .toSorted((a, b) => a.round - b.round)
    .flatMap(({ step, round, ...targets }) =>
      recipients.methodsOf(targets).map((method) => ({ ...method, step, round })),
    )
  return new Map(methods.map((method) => [method.address, method]))
}
