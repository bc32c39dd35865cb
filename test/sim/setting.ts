/**
 * What a simulated world consists of, and what goes wrong in it: plain data, drawn from a seed or written by
 * hand. Times are true, in ms.
 */
import type { TestPlan } from '../../common/wire/assignment.ts'
import type { MonitorRules } from '../../coordinator/core/evaluation/evidence.ts'
import type { FailureDomain } from '../../coordinator/core/evaluation/failure-domain.ts'
import type { CrashPoint } from './life.ts'
import type { ClockSetting } from './machine-clock.ts'

export type ProbeSetting = { id: string; domain: FailureDomain; clock: ClockSetting }

/** How long everything takes when all is well, in ms. */
export type Pace = {
  dialogue: { median: number; sigma: number }
  leg: { median: number; sigma: number }
  link: { median: number; sigma: number }
  /** From the mark that a judgement is due until it is made. */
  judging: { median: number; sigma: number }
  /** From the return of a link or a coordinator to an open session. */
  reconnect: { low: number; high: number }
}

/** What may happen to mail in good times. */
export type Chances = {
  /** Lost without a trace. */
  lost: number
  /** Delayed by minutes, up to a day. */
  late: number
  /** Returned twice. */
  doubled: number
  /** An attempt to send fails for the moment. */
  hiccup: number
  /** A batch is committed, but its acknowledgement is lost. */
  unacknowledged: number
}

export type WorldSetting = {
  startMs: number
  rules: MonitorRules
  /**
   * First those that hold the monitor from the start, in the order of their phases, then those that stand by.
   */
  probes: ProbeSetting[]
  /** The clock of the machine on which the responder runs. */
  responder: { driftPpm: number; aheadMs: number }
  references: number
  /**
   * How long a server defers mail if it has not seen (sender, address, recipient) before; null: it does not
   * greylist.
   */
  greylistMs: number | null
  /** A server that is always slow: each message waits this long there, and for the next poll of an agent. */
  slowness?: { delayMs: number; pollMs: number }
  /** The probes test many monitors, so one of these soon proves a probe's health without a control trip. */
  busy: boolean
  pace: Pace
  chances: Chances
}

/** What the customer's mail system does wrong; `regions` null: to everybody. */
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
  /** The responder answers, but the answer is lost, or waits until the trouble is over. */
  | 'return_lost'
  | 'return_held'

export type Trouble = { fromMs: number; toMs: number } & (
  | { kind: 'mail'; fault: MailFault; regions: readonly string[] | null }
  /** The customer's system loses part of the mail, which is neither an outage nor none. */
  | { kind: 'brownout'; share: number }
  /**
   * The customer's server refuses the addresses of these probes by policy: with a refusal, a deferral or a
   * bounce.
   */
  | { kind: 'blocked'; way: 'refused' | 'deferred' | 'bounced'; regions: readonly string[] | null }
  /**
   * What reaches the server meanwhile is deferred for five to ten minutes. `closes`: it also refuses
   * connections.
   */
  | { kind: 'restart'; closes: boolean }
  /** Every message takes this much longer. */
  | { kind: 'slow'; byMs: number }
  /** The next mail of this probe is lost, or late by `lateMs`. */
  | { kind: 'glitch'; probe: string; lateMs: number | null }
  | { kind: 'greylist_forgotten' }
  /** At a point between what the probe writes down and what it does, or at any moment. */
  | { kind: 'crash'; probe: string; reboot: boolean; at?: CrashPoint }
  /** The probe reaches nobody. */
  | { kind: 'uplink'; probe: string }
  /** The link is cut, or only the direction from the coordinator to the probe. */
  | { kind: 'link'; probe: string; direction: 'both' | 'orders' }
  /** Mail that should come back to the probe waits outside, or is lost there. */
  | { kind: 'inbox'; probe: string; loses: boolean }
  | { kind: 'clock'; probe: string; byMs: number }
  | { kind: 'references' }
  /** The clock of the responder's machine is set this much ahead or back. */
  | { kind: 'responder_clock'; byMs: number }
  /** The responder loses its memory, and cannot remember anything new. */
  | { kind: 'responder_state' }
  | { kind: 'coordinator' }
)

export const isActive = (trouble: Trouble, atMs: number): boolean =>
  trouble.fromMs <= atMs && atMs < trouble.toMs

export const meets = ({ regions }: { regions: readonly string[] | null }, region: string): boolean =>
  regions === null || regions.includes(region)

/** Trouble of one kind; if it is a probe's, of the same probe. */
export const isSameKind = (a: Trouble, b: Trouble): boolean =>
  a.kind === b.kind && ('probe' in a ? a.probe : '') === ('probe' in b ? b.probe : '')

export const describeTrouble = ({ fromMs, toMs, ...what }: Trouble): string =>
  `${Object.values(what).map(String).join(' ')} for ${Math.round((toMs - fromMs) / 1000)} s`

export const planOf = ({ rules }: WorldSetting): TestPlan => ({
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
