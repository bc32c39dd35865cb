/**
 * An order describes what to test: a monitor, one of its routes, or a reference server. It never changes once
 * it is in the journal.
 */

import { followUpTimes } from '../../common/follow-up.ts'
import { lateMailMsMax } from '../../common/limits.ts'
import { arrivalOf, checksRoutes, isService, senderOf, sendsMail } from '../../common/monitor-types/kinds.ts'
import type { Arrival, Sender } from '../../common/monitor-types/monitor-type.ts'
import {
  type Assignment,
  isOfKind,
  type Job,
  type PlanOf,
  type Reference,
  type TargetOf,
  type TestPlan,
  withoutFollowUps,
} from '../../common/wire/assignment.ts'
import type { MailRoute, TestResult } from '../../common/wire/results.ts'
import type { Sequence } from '../schedule/retest.ts'
import type { Instant, RoundTrip, RoundTripRules } from './round-trip-state.ts'

/** A token stays valid this long after the deadline, so that late replies are still recognized. */
const tokenLateS = lateMailMsMax / 1000

export type MonitorOrder = {
  kind: 'test'
  id: string
  plan: TestPlan
  /** Undefined if its assignment has none. */
  customerId?: string | undefined
  cause: TestResult['cause']
  attempt: number
  generation: number | null
  jobId: string | null
  firstTestId: string | null
  /** The slot that this test claims, so that it cannot run twice. */
  slot: { assignmentId: string; number: number; atMs: number } | null
  /** Log in even during the back-off after a failed login. */
  forcesLogin?: true
  requested?: true
  /** The host to submit the message to, instead of the target's mail servers. */
  relay?: string
}

export type SelfCheckOrder = {
  kind: 'control'
  id: string
  reference: Reference
  timeoutMs: number
  relay?: string
  /** It says nothing about the probe's health, and is not reported (probe/forwards). */
  isToForwardMailbox?: true
  /** It goes to another probe, and is neither in the journal nor reported (probe/peers). */
  peerMessage?: PeerMessage
}

export type PeerMessage = 'peer_request' | 'peer_reply'

/** Tests one route to the target, without fallback. It never counts towards the quorum and has no re-test. */
export type RouteOrder = {
  kind: 'route'
  id: string
  plan: TestPlan
  customerId?: string | undefined
  jobId: string
  route: MailRoute
}

export type TestOrder = MonitorOrder | SelfCheckOrder | RouteOrder

/** A test whose message must arrive in a mailbox, which the probe polls. */
export type MailboxOrder = MonitorOrder & { plan: PlanOf<'mailbox'> }
export const isMailboxOrder = (order: TestOrder): order is MailboxOrder =>
  order.kind === 'test' && isOfKind(order.plan, 'mailbox')

/** A test whose only message goes from the customer's smart host to the probe. */
export type OutgoingOrder = MonitorOrder & { plan: PlanOf<'outgoing'> }
export const isOutgoingOrder = (order: TestOrder): order is OutgoingOrder =>
  order.kind === 'test' && isOfKind(order.plan, 'outgoing')

/** The orders that send a message. All others are service checks. */
export type MailOrder =
  | SelfCheckOrder
  | MailboxOrder
  | OutgoingOrder
  | ((MonitorOrder | RouteOrder) & { plan: PlanOf<'roundtrip' | 'forward'> })
export const isMailOrder = (order: TestOrder): order is MailOrder =>
  order.kind === 'control' ||
  (sendsMail(order.plan.kind) && (order.kind === 'test' || checksRoutes(order.plan.kind)))

export const isForwardOrder = (order: TestOrder): boolean =>
  order.kind === 'test' && arrivalOf(order.plan.kind) === 'forward_mailbox'

export const isMailboxControl = (order: TestOrder): boolean =>
  order.kind === 'control' && order.isToForwardMailbox === true

/** The key for fair sharing of the probe: the customer or, if that is unknown, the monitor. */
export const shareKeyOf = ({ customerId, plan }: MonitorOrder | RouteOrder): string =>
  customerId ?? plan.monitor_id

export type RunningTest = { order: TestOrder; state: RoundTrip }

export const slotOrder = (
  id: string,
  assignment: Assignment,
  slot: number,
  slotAtMs: number,
): MonitorOrder => ({
  kind: 'test',
  id,
  plan: assignment.plan,
  customerId: assignment.customer_id,
  cause: 'slot',
  attempt: 1,
  generation: assignment.generation,
  jobId: null,
  firstTestId: null,
  slot: { assignmentId: assignment.id, number: slot, atMs: slotAtMs },
})

/** The next test of a re-test sequence, using the monitor's current assignment. */
export const sequenceOrder = (id: string, assignment: Assignment, sequence: Sequence): MonitorOrder => ({
  kind: 'test',
  id,
  plan: assignment.plan,
  customerId: assignment.customer_id,
  cause: sequence.cause,
  attempt: sequence.attempt,
  generation: assignment.generation,
  jobId: null,
  firstTestId: sequence.firstTestId,
  slot: null,
})

export const jobOrder = (id: string, job: Job): MonitorOrder => ({
  kind: 'test',
  id,
  // During an incident the test looks for recovery, so a slow reply must get the full timeout.
  plan: job.cause === 'open' ? withoutFollowUps(job.plan) : job.plan,
  customerId: job.customer_id,
  cause: 'job',
  attempt: 1,
  generation: null,
  jobId: job.id,
  firstTestId: null,
  slot: null,
  ...(job.cause === 'test_now' || job.retry_login ? { forcesLogin: true } : {}),
  ...(job.cause === 'test_now' ? { requested: true } : {}),
})

export const followUpOrder = (id: string, first: MonitorOrder): MonitorOrder => {
  const { plan, customerId, generation, jobId } = first
  return {
    kind: 'test',
    id,
    plan,
    customerId,
    cause: 'follow_up',
    attempt: 2,
    generation,
    jobId,
    firstTestId: first.id,
    slot: null,
  }
}

export const routeOrder = (
  id: string,
  { id: jobId, plan, customer_id }: Job,
  route: MailRoute,
): RouteOrder => ({
  kind: 'route',
  id,
  plan,
  customerId: customer_id,
  jobId,
  route,
})

export function targetOf(order: MailOrder): TargetOf<'roundtrip'> {
  if (order.kind === 'control') return order.reference
  if (isOutgoingOrder(order)) return { address: order.plan.target.address, host: order.plan.target.host }
  return order.kind === 'route' ? { ...order.plan.target, host: order.route.mx } : order.plan.target
}

const rulesBySender: Record<Sender, Partial<RoundTripRules>> = {
  probe: {},
  customer: { acceptEcho: true, outgoing: true },
  nobody: {},
}
const rulesByArrival: Record<Arrival, Partial<RoundTripRules>> = {
  inbox: {},
  mailbox: { inMailbox: true },
  forward_mailbox: { acceptEcho: true, forwarded: true },
  nowhere: {},
}

export function roundTripRulesOf(order: TestOrder): RoundTripRules {
  if (order.kind === 'control') {
    // A relayed self-check goes to our own address, which has no responder.
    const acceptEcho = order.relay !== undefined || isMailboxControl(order)
    return { timeoutMs: order.timeoutMs, slowMs: order.timeoutMs, acceptEcho, kind: 'control' }
  }
  const { timeout_s, slow_s, accept_echo } = order.plan
  if (order.kind === 'route' && isService(order.plan.kind)) {
    // Two sessions and the look-ups, each with the monitor's timeout.
    const timeoutMs = 3 * timeout_s * 1000
    return { timeoutMs, slowMs: timeoutMs, acceptEcho: false, kind: 'route' }
  }
  const kind = isMailOrder(order) ? order.kind : 'check'
  const times = { timeoutMs: timeout_s * 1000, slowMs: slow_s * 1000 }
  const isFirst = kind === 'test' && 'cause' in order && (order.cause === 'slot' || order.cause === 'job')
  const followUp = isFirst ? followUpTimes(order.plan) : null
  return {
    ...times,
    ...(followUp && { followUp }),
    acceptEcho: accept_echo,
    kind,
    ...(order.kind === 'test' && {
      ...rulesBySender[senderOf(order.plan.kind)],
      ...rulesByArrival[arrivalOf(order.plan.kind)],
    }),
    ...('submission' in order.plan.target ? { bothWays: true } : {}),
    ...(isRelayed(order) ? { relayed: true } : {}),
  }
}

export const isRelayed = (order: TestOrder): boolean => order.kind !== 'route' && order.relay !== undefined

/** The validity period of a message's token, as Unix time in seconds. */
export function tokenWindow(order: TestOrder, startedAt: Instant): { iat: number; exp: number } {
  const iat = Math.floor(startedAt.wallMs / 1000)
  const timeoutS = order.kind === 'control' ? Math.ceil(order.timeoutMs / 1000) : order.plan.timeout_s
  return { iat, exp: iat + timeoutS + tokenLateS }
}
