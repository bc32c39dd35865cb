/** What a story of the judgement may set: the rules, what happens to mail, and who is there. */

import type { Outcome } from '../../common/wire/results.ts'
import type { MonitorRules } from '../../coordinator/core/evaluation/evidence.ts'
import type { FailureDomain } from '../../coordinator/core/evaluation/failure-domain.ts'
import { sampleRules } from './sample-settings.ts'

export const defaultRules: MonitorRules = sampleRules

/**
 * How one test ends, and how long that takes in seconds. `lost`: the probe waits until the timeout. `late`:
 * the mail comes back after it. `nameless`: DNS does not answer. `busy`: a service defers at once. `auth`:
 * the login fails.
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
  | 'auth'
  | 'not_run'

export type Setting = {
  regions?: string[]
  rules?: Partial<MonitorRules>
  /** What happens to a mail that this region sends at this second. */
  mail?: (region: string, at: number) => Fate
  /** The probe's control trips return, so it can prove its health. */
  proves?: (region: string, at: number) => boolean
  /** The probe is connected. Otherwise it goes on testing, and delivers when it is back. */
  linked?: (region: string, at: number) => boolean
  /** The probe works at all. */
  alive?: (region: string, at: number) => boolean
  /** The probe was retired, and no other takes its place. */
  retired?: (region: string, at: number) => boolean
  /** A coordinator works. */
  coordinating?: (at: number) => boolean
  /** Nobody is paged until this ends. */
  maintained?: (at: number) => boolean
  /** What its other monitors say about the probe. */
  contradicted?: (region: string, at: number) => { contradicted: number; monitors_held: number }
  /** Many other mail systems reject the probe as a sender. */
  listed?: (region: string, at: number) => boolean
  /** The responder was installed before the probe was added. */
  isNew?: (region: string) => boolean
  /** No reference mail system is configured. */
  withoutReferences?: boolean
  /** Probes that stand by. */
  pool?: string[]
  /** Mail of the monitor has returned before. */
  watched?: boolean
  domainOf?: (region: string) => FailureDomain
}

/** How long after the timeout late mail comes back. */
export const lateMs = 90_000

/** How long a test with this fate takes. */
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
  auth: 'auth',
  not_run: 'not_run',
}
