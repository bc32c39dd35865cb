/** Takes a subject's due escalation steps, and finds everybody who should have been alerted by now. */
import { hourMs } from '../../../common/durations.ts'
import type { RunContext, RunFacts } from './context.ts'
import { type StepCursor, takenSteps } from './escalation.ts'
import { flapUntilMs } from './flapping.ts'
import type { AlertSubject, Contact, Method, Policy } from './inputs.ts'
import { nextStep } from './next-step.ts'
import { type EscalationPhase, enterPhase } from './phase.ts'
import { recipientsOf } from './recipients.ts'

export type DueMethod = Method & { step: number; round: number }

/**
 * Who should have been alerted by now. `due` is keyed by address. Once the subject is over, it has only the
 * people who are owed a report (past.ts).
 */
export type DueRecipients = {
  subject: AlertSubject
  phase: EscalationPhase['name']
  due: Map<string, DueMethod>
  contacts: Contact[]
}

/** Other subjects can join an escalation for this long after its last step. */
const joinableMs = hourMs

/**
 * Takes the subject's escalation steps that are due. `leaders`: by policy id, the subject whose escalation is
 * running in this group.
 */
export function takeDueSteps(
  context: RunContext,
  subject: AlertSubject,
  leaders: Map<string, AlertSubject>,
): DueRecipients {
  const { out, recipients } = context
  const { policy, progress } = subject
  const phase = enterPhase(context, subject)
  if (phase.name === 'escalating') advance(context, subject, phase.policy, leaders)
  else if (phase.name === 'acknowledged' || phase.name === 'ended' || policy === null)
    progress.next = undefined
  else progress.next = nextStep(context, subject, policy) ?? undefined
  if (policy === null || progress.last === undefined)
    return { subject, phase: phase.name, due: new Map(), contacts: [] }
  if (phase.name !== 'ended') out.scheduleRun(subject, recipients.nextHandoverMs(policy))
  const contacts = takenSteps(policy, progress.last).flatMap((step) => recipients.contactsOf(step))
  const due = dueMethods(context, subject, policy)
  return { subject, phase: phase.name, due, contacts: [...new Set(contacts)] }
}

/** Takes every step that is due, and schedules a run for the next one. */
function advance(
  context: RunContext,
  subject: AlertSubject,
  policy: Policy,
  leaders: Map<string, AlertSubject>,
): void {
  const { out } = context
  const { progress } = subject
  const isFirstRun = progress.last === undefined
  const wasExhausted = !isFirstRun && progress.next === undefined
  if (isFirstRun) {
    const due_ms = nextStep(context, subject, policy)?.due_ms ?? out.nowMs
    start(context, subject, policy, leaders.get(policy.id))
    const is_held = progress.logged_hold?.kind === 'mass_outage'
    noteDue(context, subject, [...dueMethods(context, subject, policy).values()], { due_ms, is_held })
  }
  catchUp(context, subject, policy, subject.is_edited && !isFirstRun)
  let next = nextStep(context, subject, policy)
  while (next !== null && next.due_ms <= out.nowMs) {
    takeStep(context, subject, policy, next)
    const methods = context.recipients.methodsOf(policy.steps[next.step])
    noteDue(context, subject, methods, { due_ms: next.due_ms, is_held: false })
    next = nextStep(context, subject, policy)
  }
  progress.next = next ?? undefined
  out.scheduleRun(subject, flapUntilMs(subject))
  if (next !== null) out.scheduleRun(subject, next.due_ms)
  else if (!wasExhausted) out.log(subject, 'policy_exhausted')
  if (!leaders.has(policy.id) && isJoinable(subject, out.nowMs)) leaders.set(policy.id, subject)
}

/** Of several steps with one destination, the first counts. */
function noteDue(
  { out }: RunContext,
  { id }: AlertSubject,
  methods: readonly Method[],
  due: { due_ms: number; is_held: boolean },
): void {
  const added = methods.map(({ address }) => [address, due] as const)
  out.stepsDue.set(id, new Map([...added, ...(out.stepsDue.get(id) ?? [])]))
}

const isJoinable = ({ incident, progress: { next, last } }: AlertSubject, nowMs: number): boolean =>
  incident?.status === 'down' && (next !== undefined || (last?.taken_ms ?? 0) > nowMs - joinableMs)

/** One outage has one escalation, so a subject adopts the steps that its series or group has taken. */
function start(
  context: RunContext,
  subject: AlertSubject,
  policy: Policy,
  leader: AlertSubject | undefined,
): void {
  const { out } = context
  const { series } = subject.progress
  if (series?.last !== undefined) {
    subject.progress.last = series.last
    subject.progress.asked = series.asked ?? {}
    return
  }
  if (leader === undefined) {
    takeStep(context, subject, policy, { step: 0, round: 0 })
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

function takeStep(
  { out, recipients }: RunContext,
  subject: AlertSubject,
  policy: Policy,
  { step, round }: Pick<StepCursor, 'step' | 'round'>,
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
  else out.log(subject, 'paged', { step, round, ...recipientsOf(methods) })
}

/** Adds recipients who became due between steps: by an edit, a handover, or joining another escalation. */
function catchUp(context: RunContext, subject: AlertSubject, policy: Policy, isEdited: boolean): void {
  const { progress } = subject
  const added = [...dueMethods(context, subject, policy).values()].filter(
    ({ address }) => !Object.hasOwn(progress.asked ?? {}, address),
  )
  const [first] = added
  if (first === undefined) return
  progress.asked = { ...progress.asked, ...Object.fromEntries(added.map(({ address }) => [address, 0])) }
  const named = recipientsOf(added)
  if (isEdited) context.out.log(subject, 'policy_changed', named)
  else context.out.log(subject, 'paged', { step: first.step, round: first.round, ...named })
}

/** The methods of all steps taken so far, by address, each with the latest step that includes it. */
function dueMethods(
  { recipients }: RunFacts,
  { progress }: AlertSubject,
  policy: Policy,
): Map<string, DueMethod> {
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
