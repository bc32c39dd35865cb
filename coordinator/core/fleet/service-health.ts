/**
 * Decides whether a probe was healthy during a failing service check. Test messages show only that port 25 is
 * open for the probe, and a firewall may block other ports. The best evidence is therefore the same port at
 * other mail systems.
 */
import type { Reach } from '../../../common/wire/results.ts'
import {
  type HealthEvidence,
  healthDuring,
  needsCorroboration,
  type OtherFailure,
  type OwnTest,
  type ProbeRecord,
  type TestedSystem,
} from './probe-health.ts'

/** The newest response from a service at another mail system. */
export type Greeting = {
  domain: string
  port: number
  boot_id: string
  started_uptime_ms: number
  reached: readonly Reach[] | null
}

/** `port`: the service's port, or null if a message was sent. `address`: the server tried, if any. */
export type Tested = TestedSystem & { port: number | null; address?: string | null }

export function healthOf(
  test: OwnTest,
  record: ProbeRecord & { greetings: readonly Greeting[] },
  { port, address, ...system }: Tested,
): HealthEvidence & { port_suspect?: true } {
  // Many customers' host names may point to one service, whose failure must count only once.
  const isSameService = (failure: OtherFailure) => port !== null && !!address && failure.address === address
  const failures = record.failures.filter((failure) => failure.port === port && !isSameService(failure))
  const general = healthDuring(test, { ...record, failures }, system)
  if (port === null || !needsCorroboration(test)) return general
  const isOther = (other: { domain: string; boot_id: string | null; started_uptime_ms: number }): boolean =>
    other.domain !== system.domain &&
    other.domain !== system.system &&
    other.boot_id === test.boot_id &&
    other.started_uptime_ms >= test.started_uptime_ms
  const answered = record.greetings.some(
    (greeting) =>
      greeting.port === port &&
      isOther(greeting) &&
      (test.outcome !== 'tls' || greeting.reached?.includes('verified_tls')),
  )
  if (answered) return { doubted: false, proved: true, proved_since: true }
  if (test.outcome === 'dns') return general
  // If the port fails at other servers too, a passing test message does not clear the probe.
  return failures.some(isOther) ? { ...general, port_suspect: true } : general
}
