/**
 * Whether mail that fails for one probe returns to others. One mail system like that has trouble with this
 * probe; many of them speak against the probe (`failsWidely` in verdict.ts). Times are UTC ms, by corrected
 * clocks.
 */
import type { Outcome } from '../../../common/wire/results.ts'
import { isPass } from './verdict.ts'

/** A probe's newest failing test of one monitor, and the latest results of that monitor's vantages. */
export type ProbeFailure = {
  probe_id: string
  region: string
  /** The mail system that failed. */
  domain: string
  started_ms: number
  /** Mail that the same probe sent there later has come back. */
  returned_since: boolean
  others: { region: string; outcome: Outcome; started_ms: number }[]
}

/** The target is named by an address, IPv4 or IPv6, and not by a host name. */
export const isAddress = /^[\d.]+$|:/

/**
 * The mail system that a test met. A provider is one system, however many domains it serves, and its mail
 * servers' names differ only in their first label. Where no name is known, the system is the domain that the
 * mail was for.
 */
export function mailSystemOf(targetDomain: string, mx: string | undefined): string {
  if (mx === undefined || isAddress.test(mx)) return targetDomain
  const [, ...rest] = mx.toLowerCase().split('.')
  return rest.length < 2 ? mx.toLowerCase() : rest.join('.')
}

/**
 * The mail domain that a monitor watches. A service that is known by its host alone belongs to the domain
 * above it. `domainOf` in store/monitors/monitors.ts is the same in SQL.
 */
export const domainOfTarget = (target: { address?: string; host?: string }): string =>
  target.address === undefined
    ? mailSystemOf(target.host ?? '', target.host)
    : target.address.slice(target.address.lastIndexOf('@') + 1).toLowerCase()

/** How far back a failure counts. A probe that still fails after that has failed again. */
export const contradictionWindowMs = 60 * 60_000

/**
 * Mail from another region, sent at the same time or later, has come back. Only the newest result from there
 * counts, as it may have failed again since.
 */
export const isContradicted = ({ region, started_ms, returned_since, others }: ProbeFailure): boolean =>
  !returned_since &&
  others.some((other) => other.region !== region && isPass(other.outcome) && other.started_ms >= started_ms)
