/** Which step of its policy a subject takes next, and when. */
import { postponementMs } from '../evaluation/unconfirmed.ts'
import type { RunFacts } from './context.ts'
import { firstStep, type StepCursor, stepAfter, type TakenStep } from './escalation.ts'
import { escalationStartMs } from './holds.ts'
import type { AlertSubject, Method, Policy } from './inputs.ts'
import { alertKindOf, countsAsSent, hasNotification, retryMs } from './notified.ts'

/**
 * The next step of the subject's policy. Null if the policy is exhausted, or the subject does not currently
 * escalate.
 */
export function nextStep(situation: RunFacts, subject: AlertSubject, policy: Policy): StepCursor | null {
  const { now_ms } = situation.input
  const { last, hastened } = subject.progress
  if (last === undefined) return openingStep(situation, subject, policy)
  if (hastened !== undefined) return { ...hastened, due_ms: now_ms }
  const next = stepAfter(policy, last, last.taken_ms)
  if (next === null) return null
  const postponedMs = subject.incident?.status === 'unconfirmed' ? (subject.incident.put_off?.at_ms ?? 0) : 0
  if (postponedMs > last.taken_ms)
    return { ...next, due_ms: Math.max(next.due_ms, postponedMs + postponementMs) }
  // If a step reached nobody, take the next one at once. The pause before a new round still applies.
  const isGap = reachesNobody(situation, subject, policy, last)
  return isGap && next.round === last.round ? { ...next, due_ms: now_ms } : next
}

function openingStep({ input }: RunFacts, subject: AlertSubject, policy: Policy): StepCursor | null {
  const { series } = subject.progress
  const fromMs = escalationStartMs(subject, input)
  if (fromMs === null) return null
  // The first step's delay has passed once in this series.
  const hasWaited = series?.last !== undefined || (series?.alerted ?? []).length > 0
  return hasWaited ? { step: 0, round: 0, due_ms: fromMs } : firstStep(policy, fromMs)
}

function reachesNobody(
  { input, recipients }: RunFacts,
  subject: AlertSubject,
  policy: Policy,
  taken: TakenStep,
): boolean {
  const kind = alertKindOf(subject)
  const mayReach = ({ address }: Method) => {
    const entries = subject.log.filter((entry) => entry.address === address)
    return retryMs(subject, entries, kind) <= input.now_ms
  }
  const hasReached = hasNotification(
    subject.log,
    kind,
    (entry) => countsAsSent(entry) && entry.written_ms >= taken.taken_ms,
  )
  return !hasReached && !recipients.methodsOf(policy.steps[taken.step]).some(mayReach)
}
