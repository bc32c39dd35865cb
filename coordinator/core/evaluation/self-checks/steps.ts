/** The steps on a probe's own side that a test can depend on, and which of them a failure did depend on. */
import { arrivalOf, sendsMail } from '../../../../common/monitor-types/kinds.ts'
import type { Arrival } from '../../../../common/monitor-types/monitor-type.ts'
import { firstPortOf, usesInbox, usesPort25, usesRelay } from '../../../../common/monitor-types/peer-steps.ts'
import type { TestPlan } from '../../../../common/wire/assignment.ts'
import type { Outcome } from '../../../../common/wire/results.ts'
import type { Impairment } from '../../fleet/impairments.ts'
import type { OwnTest } from './record.ts'

type Plan = Pick<TestPlan, 'kind' | 'target'>

/**
 * The steps on the probe's side, in the order in which a test takes them. `port` is the test's own port,
 * unless that is 25.
 */
export type ProbeStep =
  | 'disk'
  | 'clock'
  | 'relay'
  | 'resolving'
  | 'port_25'
  | 'port'
  | 'tls'
  | 'sender'
  | 'mailbox'
  | 'forward_mailbox'
  | 'inbox'

export type StepSource =
  | 'impairment'
  | 'contradiction'
  | 'peer'
  | 'control_message'
  | 'control_lookup'
  | 'answer'
  | 'reference'
  | 'pass_elsewhere'
  | 'relayed_pass'
  | 'dns_cache'
  | 'none'

export type StepFinding = {
  state: 'works' | 'broken' | 'unknown'
  source: StepSource
  /** The evidence is from after the test, so it may only show that the probe has been repaired. */
  is_later?: true
  /** For a missing return domain: a pass after this time shows that the server does not mind. */
  cleared_from_ms?: number
}

export type StepState = StepFinding & {
  step: ProbeStep
  /** Other servers fail alike at this step. This is then its state, unless locations agree (rule.ts). */
  if_alone?: StepFinding['state']
}

/**
 * The steps that count as working until they are shown to be broken, because nothing checks them for each
 * test.
 */
export const assumedSteps: readonly ProbeStep[] = ['disk', 'clock', 'relay', 'sender']

export const stepsBrokenBy: Readonly<Record<Impairment, readonly ProbeStep[]>> = {
  clock_wrong: ['clock'],
  disk_full: ['disk'],
  disk_failing: ['disk'],
  // Each copy takes some of the other's mail.
  runs_twice: ['inbox'],
  inbox_failing: ['inbox'],
  return_domain_missing: ['sender', 'inbox'],
  inbox_unreachable: ['inbox'],
  relay_failing: ['relay'],
  port_25_blocked: ['port_25'],
}

const arrivalSteps: Record<Arrival, ProbeStep> = {
  inbox: 'inbox',
  mailbox: 'mailbox',
  forward_mailbox: 'forward_mailbox',
  nowhere: 'inbox',
}

/** Servers check the sender's domain at any stage from EHLO on, and filters do so after accepting. */
const aboutSender: readonly Outcome[] = ['refused', 'deferred', 'blocked', 'bounced', 'timeout']
const beforeSender: readonly (string | null)[] = ['connect', 'banner', 'starttls', 'auth']

/** A result has a `port` if the customer's mailbox or submission server failed, which no relay contacts. */
export const wasRelayed = ({ relay, port }: OwnTest): boolean => Boolean(relay) && !port

export const portStepOf = (test: OwnTest, plan: Plan): ProbeStep =>
  (test.port ?? firstPortOf(plan)) === 25 ? 'port_25' : 'port'

/** The steps up to the one at which the test failed. */
export function stepsOfFailure(test: OwnTest, plan: Plan): ProbeStep[] {
  const { outcome, stage, port, direction } = test
  const isAtMailbox = plan.kind === 'mailbox' && Boolean(port) && direction !== 'outgoing'
  const namesSender = plan.kind === 'smtp' ? 'address' in plan.target : sendsMail(plan.kind) && !isAtMailbox
  const taken: ProbeStep[] = ['disk', 'clock', wasRelayed(test) ? 'relay' : 'resolving']
  if (outcome === 'dns') return taken
  if (!wasRelayed(test)) taken.push(portStepOf(test, plan))
  if (outcome === 'tls') taken.push('tls')
  if (namesSender && aboutSender.includes(outcome) && !beforeSender.includes(stage)) taken.push('sender')
  if (outcome === 'timeout')
    taken.push(direction === 'outgoing' ? 'inbox' : arrivalSteps[arrivalOf(plan.kind)])
  return taken
}

/** The steps that a failure of this test may depend on. The sender is left out, because a pass clears it. */
export function stepsOfPlan(plan: Plan, hasRelay: boolean): ProbeStep[] {
  const isRelayed = usesRelay(plan, hasRelay)
  const port = usesPort25(plan, hasRelay) ? 'port_25' : 'port'
  const taken: ProbeStep[] = [
    'disk',
    'clock',
    ...(isRelayed ? (['relay'] as const) : (['resolving', port] as const)),
  ]
  if (sendsMail(plan.kind)) taken.push(arrivalSteps[arrivalOf(plan.kind)])
  if (usesInbox(plan)) taken.push('inbox')
  return [...new Set(taken)]
}
