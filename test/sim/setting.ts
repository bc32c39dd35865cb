/**
 * A simulated world and its faults as plain data, generated from a seed or fixed in a test. Times are true
 * time in ms.
 */

import type { TestPlan } from '../../common/wire/assignment.ts'
import type { MonitorRules } from '../../coordinator/core/evaluation/evidence.ts'
import type { FailureDomain } from '../../coordinator/core/evaluation/failure-domain.ts'
import type { Deferral } from './deferrals.ts'
import type { CrashPoint } from './life.ts'
import type { ClockSetting } from './machine-clock.ts'

export type ProbeSetting = { id: string; domain: FailureDomain; clock: ClockSetting }

/** Durations without faults, in ms. */
export type Pace = {
  dialogue: { median: number; sigma: number }
  leg: { median: number; sigma: number }
  link: { median: number; sigma: number }
  /** From when an evaluation is marked as due until it runs. */
  judging: { median: number; sigma: number }
  /** From the recovery of a link or coordinator to an open session. */
  reconnect: { low: number; high: number }
}

/** The probabilities of random events outside faults. */
export type Chances = {
  /** Lost without a trace. */
  lost: number
  /** Delayed by minutes, up to a day. */
  late: number
  /** Returned twice. */
  doubled: number
  /** An attempt to send fails temporarily. */
  hiccup: number
  /** A batch is committed, but its acknowledgement is lost. */
  unacknowledged: number
}

export type WorldSetting = {
  startMs: number
  rules: MonitorRules
  /** The initially assigned probes in phase order, followed by the spare ones. */
  probes: ProbeSetting[]
  /** The clock of the machine on which the responder runs. */
  responder: { driftPpm: number; aheadMs: number }
  /** With none, the probes check themselves against each other. */
  references: number
  /** An assigned probe that has stopped for good. */
  lostProbe?: string
  /**
   * How long a server defers mail if it has not seen (sender, address, recipient) before; null: it does not
   * greylist.
   */
  greylistMs: number | null
  /** How it words greylisting, and the fault `deferred`. By default, that fault is a full disk. */
  deferral?: Deferral
  /** A server that is always slow: each message waits this long there, and for the next poll of an agent. */
  slowness?: { delayMs: number; pollMs: number }
  /**
   * The probes test many other monitors, whose replies soon show a probe to be healthy without a self-check.
   */
  busy: boolean
  pace: Pace
  chances: Chances
}

/** A fault of the customer's mail system. If `regions` is null, it affects all regions. */
export type MailFault =
  | 'dropped'
  | 'closed'
  | 'refused'
  | 'deferred'
  | 'tls'
  | 'auth'
  | 'dns_missing'
  | 'dns_silent'
  | 'swallowed'
  | 'bounced'
  | 'held'
  | 'unstamped'
  /** The responder replies, but the reply is lost or held until the fault ends. */
  | 'return_lost'
  | 'return_held'

export type Trouble = { fromMs: number; toMs: number } & (
  | { kind: 'mail'; fault: MailFault; regions: readonly string[] | null }
  /** The customer's system loses a fraction of the messages, which is not clearly an outage. */
  | { kind: 'brownout'; share: number }
  /** The customer's server blocks these probes' addresses by policy, with a rejection, deferral or bounce. */
  | { kind: 'blocked'; way: 'refused' | 'deferred' | 'bounced'; regions: readonly string[] | null }
  /**
   * Messages that arrive meanwhile are deferred for five to ten minutes. With `closes`, the server also
   * refuses connections.
   */
  | { kind: 'restart'; closes: boolean }
  /** Every message takes this much longer. */
  | { kind: 'slow'; byMs: number }
  /** This probe's next message is lost, or delayed by `lateMs`. */
  | { kind: 'glitch'; probe: string; lateMs: number | null }
  | { kind: 'greylist_forgotten' }
  /** At a crash point between recording an action and performing it, or at any moment. */
  | { kind: 'crash'; probe: string; reboot: boolean; at?: CrashPoint }
  /** The probe has no network. */
  | { kind: 'uplink'; probe: string }
  /** Its outgoing port 25 is dropped, or its resolver is silent. It stays connected. */
  | { kind: 'port' | 'resolver'; probe: string }
  /** The link is cut, or only the direction from the coordinator to the probe. */
  | { kind: 'link'; probe: string; direction: 'both' | 'orders' }
  /** Replies to the probe are held or lost before they reach it. */
  | { kind: 'inbox'; probe: string; loses: boolean }
  | { kind: 'clock'; probe: string; byMs: number }
  | { kind: 'references' }
  /** The clock of the responder's machine is set this much ahead or back. */
  | { kind: 'responder_clock'; byMs: number }
  /** The responder loses its state and cannot store any. */
  | { kind: 'responder_state' }
  | { kind: 'coordinator' }
)

export const isActive = (trouble: Trouble, atMs: number): boolean =>
  trouble.fromMs <= atMs && atMs < trouble.toMs

export const meets = ({ regions }: { regions: readonly string[] | null }, region: string): boolean =>
  regions === null || regions.includes(region)

/** Whether two faults have the same kind and, for probe faults, the same probe. */
export const isSameKind = (a: Trouble, b: Trouble): boolean =>
  a.kind === b.kind && ('probe' in a ? a.probe : '') === ('probe' in b ? b.probe : '')

export const describeTrouble = ({ fromMs, toMs, ...what }: Trouble): string =>
  `${Object.values(what).map(String).join(' ')} for ${Math.round((toMs - fromMs) / 1000)} s`

export const planOf = ({ rules }: Pick<WorldSetting, 'rules'>): TestPlan => ({
  monitor_id: 'monitor-1',
  kind: 'roundtrip',
  target: { address: 'scout@customer.example' },
  period_s: rules.period_s,
  timeout_s: rules.timeout_s,
  slow_s: rules.slow_s,
  retest_wait_s: rules.retest_wait_s,
  hard_confirm_s: rules.hard_confirm_s,
  open_period_s: rules.open_period_s,
  accept_echo: false,
  ...(rules.overdue_s ? { overdue_s: rules.overdue_s } : {}),
})
