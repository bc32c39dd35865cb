/**
 * What the sources of the table have seen. Tests of one probe are compared by the uptime of its machine,
 * which cannot be adjusted, so tests from different boots are not comparable. Other times are UTC ms.
 */
import { healthReportMsMax } from '../../../../common/limits.ts'
import type { TestPlan } from '../../../../common/wire/assignment.ts'
import type { PeerChecks } from '../../../../common/wire/peers.ts'
import type { Health, Outcome, Reach, ResultDetail } from '../../../../common/wire/results.ts'
import { type ImpairedSpan, type ImpairmentHistory, impairedSpans } from '../../fleet/impairments.ts'

type Detail = 'mx' | 'address' | 'port' | 'relay' | 'direction' | 'reason_code' | 'peer_check' | 'network_ok'

/** `boot_id` is null in the oldest stored results. */
export type TestStart = { boot_id: string | null; started_uptime_ms: number }

/** A test's result, with the fields of its detail that say how far it got. */
export type OwnTest = TestStart & { [Name in Detail]?: ResultDetail[Name] | null | undefined } & {
  outcome: Outcome
  /** The stage of the dialogue that failed, or `expiredCertificate`. */
  stage: string | null
  started_ms: number
  finished_ms: number
  finished_uptime_ms: number
}

/** Used in place of a stage when the server presented an expired certificate. */
export const expiredCertificate = 'expired_certificate'

/**
 * `domain`: the mail domain that it tests. `port`: that of its service, or null if it sends a message.
 * `trouble_since_ms`: it was still working then.
 */
export type TestedMonitor = Pick<TestPlan, 'kind' | 'target'> & {
  domain: string
  port: number | null
  trouble_since_ms: number
}

/**
 * A round trip to a reference server, or through a relay to the probe itself. `domain`: that of the
 * recipient. `beside`: if it failed, the mail domains whose tests passed at the same moment.
 */
export type SelfCheck = TestStart & {
  reference: string
  domain: string
  outcome: Outcome
  beside: readonly string[]
  /** Null: the probe is too old to report this. */
  reached: readonly Reach[] | null
  /** The reference server was already not responding to any probe. */
  dead: boolean
}

/** The probe's newest message to a mail domain that came back. */
export type NewestReturn = TestStart & { domain: string; reached: readonly Reach[] | null }

/** The newest response from a service at a mail domain. */
export type Greeting = NewestReturn & { port: number }

/** The newest failed test of a monitor that has passed before. `domain` is its mail system (witnesses.ts). */
export type OtherFailure = TestStart & {
  domain: string
  outcome: Outcome | null
  /** The port of the failed service, or null if the test sent a message. */
  port: number | null
  /** The server's address, if the test got that far. */
  address?: string | null
  /** Since when that monitor has had an open incident, or null. */
  incident_since_ms?: number | null
}

/** A probe's other tests around its failures. */
export type OtherTests = {
  selfChecks: readonly SelfCheck[]
  returns: readonly NewestReturn[]
  greetings: readonly Greeting[]
  failures: readonly OtherFailure[]
}

export const noOtherTests: OtherTests = { selfChecks: [], returns: [], greetings: [], failures: [] }

export type ProbeRecord = OtherTests & {
  impaired: readonly ImpairedSpan[]
  /** When mail last arrived while its peers were answering its messages, or 0. */
  peer_message_ms: number
  /** When it last said that its peers' MX hosts answer, but that its messages to them no longer do. */
  intercepted_ms?: number
  has_relay?: boolean
  fails_widely?: boolean
}

/** What a probe last said about itself at `health_ms`, and what has been found wrong with it. */
export type ProbeReport = ImpairmentHistory & {
  health: Partial<Pick<Health, 'inbox_ok' | 'traffic' | 'return_domain_missing_s'>> & {
    peer_checks?: Partial<PeerChecks>
  }
  health_ms: number
  relay?: string | null
}

export function probeRecordOf(others: OtherTests, report: ProbeReport): ProbeRecord {
  const { health, health_ms } = report
  const { port_25, inbox } = health.peer_checks ?? {}
  const timeOf = (agoS: number | null = null) => (agoS === null ? 0 : health_ms - (agoS + 1) * 1000)
  const mailMs = timeOf(health.traffic?.mail_ago_s)
  const missingMs = timeOf(health.return_domain_missing_s)
  // These come with the result, and so before the next review of impairments.
  const reported = {
    ...(health.inbox_ok === false && { inbox_failing: health_ms - healthReportMsMax }),
    ...(missingMs > mailMs && { return_domain_missing: missingMs }),
  }
  return {
    ...others,
    impaired: [...impairedSpans(report), ...impairedSpans({ impairments: [], past: [], seen: reported })],
    ...(port_25 === 'passed' && inbox === 'stopped' && { intercepted_ms: health_ms }),
    has_relay: Boolean(report.relay),
    peer_message_ms: inbox === 'passed' ? mailMs : 0,
  }
}

/** A test with the context in which its steps are looked up. */
export type FailedTestContext = { test: OwnTest; record: ProbeRecord; monitor: TestedMonitor }

export const hasStartedSince = (test: TestStart, other: TestStart): boolean =>
  test.boot_id !== null && other.boot_id === test.boot_id && other.started_uptime_ms >= test.started_uptime_ms
