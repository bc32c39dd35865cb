/**
 * Detects mail that fails from one probe but passes from others. One such mail system has a problem with the
 * probe; many point to a faulty probe (self-checks/fails-widely.ts). Times are UTC ms, corrected for clock
 * offset.
 */
import type { Outcome } from '../../../common/wire/results.ts'
import { isPass } from './verdict.ts'

/** A probe's newest failing test of one monitor, and the latest results from that monitor's locations. */
export type ProbeFailure = {
  probe_id: string
  region: string
  /** The mail system that failed. */
  domain: string
  started_ms: number
  /** A later test from the same probe to this mail system has passed. */
  returned_since: boolean
  others: { region: string; outcome: Outcome; started_ms: number }[]
}

/** Matches an IPv4 or IPv6 address, as opposed to a host name. */
export const ipAddressPattern = /^[\d.]+$|:/

/**
 * The mail system that a test contacted: the MX name without its first label, so that a provider is one
 * system however many domains it serves. Without a host name, it is the recipient's domain.
 */
export function mailSystemOf(targetDomain: string, mx: string | undefined): string {
  if (mx === undefined || ipAddressPattern.test(mx)) return targetDomain
  const [, ...rest] = mx.toLowerCase().split('.')
  return rest.length < 2 ? mx.toLowerCase() : rest.join('.')
}

/**
 * The mail domain that a monitor tests. For a service with only a host name, this is the parent domain.
 * `domainOf` in store/monitors/monitor-columns.ts is the same in SQL.
 */
export const domainOfTarget = (target: { address?: string; domain?: string; host?: string }): string =>
  target.address === undefined
    ? (target.domain ?? mailSystemOf(target.host ?? '', target.host))
    : target.address.slice(target.address.lastIndexOf('@') + 1).toLowerCase()

/** How long a failure counts. A probe that is still faulty will have newer failures by then. */
export const contradictionWindowMs = 60 * 60_000

/**
 * A test from another region, started at the same time or later, has passed. Only the newest result from
 * there counts, because it may have failed again since.
 */
export const isContradicted = ({ region, started_ms, returned_since, others }: ProbeFailure): boolean =>
  !returned_since &&
  others.some((other) => other.region !== region && isPass(other.outcome) && other.started_ms >= started_ms)
