/**
 * What speaks for and against a probe's health when a service has failed for it. Test mails show that port 25
 * is open to a probe, and nothing of other ports, which a firewall may hold closed. So what counts first is
 * the same port at other mail systems.
 */
import type { Reach } from '../../../common/wire/results.ts'
import {
  type HealthBeside,
  healthBeside,
  needsCorroboration,
  type OtherFailure,
  type OwnTest,
  type ProbeRecord,
  type TestedSystem,
} from './probe-health.ts'

/** The newest answer of a service at another mail system. */
export type Greeting = {
  domain: string
  port: number
  boot_id: string
  started_uptime_ms: number
  reached: readonly Reach[] | null
}

/** `port`: of the service; null: a mail was sent. `address`: of the server that was tried, if any. */
export type Tested = TestedSystem & { port: number | null; address?: string | null }

export function healthOf(
  test: OwnTest,
  record: ProbeRecord & { greetings: readonly Greeting[] },
  { port, address, ...system }: Tested,
): HealthBeside & { port_suspect?: true } {
  // The names of many customers may lead to one service, and then it has failed only once.
  const isSameService = (failure: OtherFailure) => port !== null && !!address && failure.address === address
  const failures = record.failures.filter((failure) => failure.port === port && !isSameService(failure))
  const general = healthBeside(test, { ...record, failures }, system)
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
  // Where the port of others fails as well, a test mail that gets through says nothing.
  return failures.some(isOther) ? { ...general, port_suspect: true } : general
}
