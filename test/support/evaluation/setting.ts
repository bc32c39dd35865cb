/** The inputs of an evaluation story: the rules, what happens to messages, and which parts are online. */

import type { Outcome } from '../../../common/wire/results.ts'
import type { MonitorRules } from '../../../coordinator/core/evaluation/evidence.ts'
import type { FailureDomain } from '../../../coordinator/core/evaluation/failure-domain.ts'
import type { TestFact } from '../../../coordinator/core/evaluation/verdict.ts'
import { sampleRules } from '../samples/sample-settings.ts'

export const defaultRules: MonitorRules = sampleRules

/**
 * How one test ends, and how long that takes in seconds. `lost`: the probe waits until the timeout. `late`:
 * the reply arrives after the timeout. `nameless`: DNS does not answer. `busy`: a service defers at once.
 * `auth`: the login fails. `greylisted`: the recipient is deferred at once. `put_off`: the same, in words
 * that seem aimed at the probe. `closed`: the connection is refused, as at the probe's other servers, while
 * its control look-up works.
 */
export type Fate =
  | 'ok'
  | 'slow'
  | 'lost'
  | 'late'
  | 'refused'
  | 'unreachable'
  | 'deferred'
  | 'nameless'
  | 'blocked'
  | 'busy'
  | 'greylisted'
  | 'put_off'
  | 'closed'
  | 'auth'
  | 'not_run'

export type Setting = {
  regions?: string[]
  rules?: Partial<MonitorRules>
  /** What happens to a message that this region sends at this second. */
  mail?: (region: string, at: number) => Fate
  /** The probe's self-checks pass. */
  proves?: (region: string, at: number) => boolean
  /** The probe is connected. Otherwise it keeps testing, and reports when it reconnects. */
  linked?: (region: string, at: number) => boolean
  /** The probe is running. */
  alive?: (region: string, at: number) => boolean
  /** The probe was retired without a replacement. */
  retired?: (region: string, at: number) => boolean
  /** A coordinator is running. */
  coordinating?: (at: number) => boolean
  /** The probe fails for many other monitors that pass elsewhere. */
  failsWidely?: (region: string, at: number) => boolean
  /** Many other mail systems reject the probe as a sender. */
  listed?: (region: string, at: number) => boolean
  /** The responder was installed before the probe was added. */
  isNew?: (region: string) => boolean
  /** No reference mail system is configured. */
  withoutReferences?: boolean
  /** Standby probes. */
  pool?: string[]
  /** The monitor has received a reply before. */
  watched?: boolean
  domainOf?: (region: string) => FailureDomain
}

/** How long after the timeout a late reply arrives. */
export const lateMs = 90_000

/** How long a test with this outcome takes. */
export function fateMs(fate: Fate, { slow_s, timeout_s }: MonitorRules): number {
  const seconds: Record<Fate, number> = {
    ok: Math.min(4, slow_s / 2),
    slow: (slow_s + timeout_s) / 2,
    lost: timeout_s,
    late: timeout_s,
    unreachable: timeout_s,
    deferred: timeout_s,
    nameless: timeout_s,
    refused: 1,
    blocked: 1,
    busy: 1,
    greylisted: 1,
    put_off: 1,
    closed: 1,
    auth: 1,
    not_run: 0,
  }
  return seconds[fate] * 1000
}

export const outcomeOf: Record<Fate, Outcome> = {
  ok: 'ok',
  slow: 'slow',
  lost: 'timeout',
  late: 'timeout',
  refused: 'refused',
  unreachable: 'unreachable',
  deferred: 'deferred',
  nameless: 'dns',
  blocked: 'blocked',
  busy: 'deferred',
  greylisted: 'deferred',
  put_off: 'blocked',
  closed: 'unreachable',
  auth: 'auth',
  not_run: 'not_run',
}

export const factsOf: Partial<Record<Fate, Pick<TestFact, 'maybe_greylisted'>>> = {
  deferred: { maybe_greylisted: true },
  greylisted: { maybe_greylisted: true },
  put_off: { maybe_greylisted: true },
}
