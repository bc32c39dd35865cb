/** What is known about a registered domain, and when that is a problem. */
import { dayMs } from '../../../../common/durations.ts'

/**
 * The statuses of RFC 8056 §2 with which a domain is not in DNS, the most telling first. `inactive` stands
 * for missing name servers, but the registry of .cz gives it to every domain that is outside its zone.
 */
export const holds = [
  'redemption period',
  'pending delete',
  'server hold',
  'client hold',
  'inactive',
] as const
export type Hold = (typeof holds)[number]

/** All that is kept of the responses: the two expiration dates, and the holds. */
export type Answer = { at_ms: number; registry_ms: number | null; registrar_ms: number | null; holds: Hold[] }

export type Failure =
  | { code: 'no_bootstrap' | 'no_service' | 'not_found' | 'rate_limited' | 'invalid' | 'bad_redirect' }
  | { code: 'http_error'; status: number }
  | { code: 'unreachable'; error: string }

/** With a `failure`, the `answer` is that of an earlier look-up. */
export type Registration = { name: string; answer: Answer | null; failure: Failure | null }

/** `is_own` is false for a domain that somebody else may renew, such as that of an MX host. */
export type Dependency = { name: string; is_own: boolean }

export const registrationStates = ['held', 'expired', 'expiring', 'unknown', 'registered'] as const
export type RegistrationState = (typeof registrationStates)[number]

/** Short enough that a registrar which renews a month ahead causes no warning. */
export const expiringMs = 14 * dayMs
/** The last call, which is as early as a certificate's and outlasts a weekend. */
const urgentMs = 3 * dayMs
/** Other registrars renew on the last day, or the day after. */
const lateRenewalMs = 2 * dayMs
/** For this long after a registry has added a year by itself, the registrar can take it back (RFC 3915). */
export const autoRenewGraceMs = 45 * dayMs

/** Only the registrar knows whether the renewal was paid. After the grace period its date is just stale. */
export function expiryOf({ at_ms, registry_ms, registrar_ms }: Answer): number | null {
  return registrar_ms !== null && at_ms - registrar_ms < autoRenewGraceMs ? registrar_ms : registry_ms
}

/** As of the answer, so that time alone never opens a warning: the domain may have been renewed since. */
export function stateOf(answer: Answer | null): RegistrationState {
  if (answer === null) return 'unknown'
  if (answer.holds.length > 0) return 'held'
  const expiresMs = expiryOf(answer)
  if (expiresMs === null) return 'unknown'
  if (answer.at_ms >= expiresMs + lateRenewalMs) return 'expired'
  return answer.at_ms >= expiresMs - expiringMs ? 'expiring' : 'registered'
}

/** Some registrars park a domain on its expiration date, so this cannot wait for a late renewal. */
export function isUrgent(answer: Answer): boolean {
  const expiresMs = expiryOf(answer)
  return answer.holds.length > 0 || (expiresMs !== null && answer.at_ms >= expiresMs - urgentMs)
}

/** A provider's routine renewal is no news for its customers. */
export const problemStates = (isOwn: boolean): RegistrationState[] =>
  isOwn ? ['held', 'expired', 'expiring'] : ['held', 'expired']

export const isProblem = (answer: Answer | null, isOwn = true): boolean =>
  problemStates(isOwn).includes(stateOf(answer))
