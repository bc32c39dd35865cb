/**
 * Uses a probe's self-checks and its tests of other monitors to decide whether it was healthy during a
 * failing test. The evidence needed depends on how the test failed. All times are the uptime of the probe's
 * machine, which cannot be adjusted, so tests from different boots are not comparable.
 */
import { selfCheckIntervalMsMin } from '../../../common/limits.ts'
import type { Outcome, Reach } from '../../../common/wire/results.ts'
import { isPass, selfCheckWaitMs } from '../evaluation/verdict.ts'
import type { Span } from '../time/spans.ts'

/** A test as its probe reports it, in ms since boot. `boot_id` is null in reports from older probes. */
export type OwnTest = {
  outcome: Outcome
  /** The stage of the dialogue that failed, or `expiredCertificate`. */
  stage: string | null
  /** The name or address of the mail server that the test contacted, or null if none was found. */
  mx: string | null
  boot_id: string | null
  started_uptime_ms: number
  finished_uptime_ms: number
}

/**
 * A finished self-check. `domain`: the mail domain of the reference server. `beside`: if the self-check
 * failed, the mail domains whose tests passed at the same moment.
 */
export type SelfCheck = {
  reference: string
  domain: string
  boot_id: string | null
  started_uptime_ms: number
  outcome: Outcome
  beside: readonly string[]
  /** Null: the probe is too old to report this. */
  reached: readonly Reach[] | null
  /** The reference server was already not responding to any probe. */
  dead: boolean
}
/** The probe's newest passing test of a mail domain. */
export type NewestReturn = {
  domain: string
  boot_id: string | null
  started_uptime_ms: number
  reached: readonly Reach[] | null
}
/** The newest failing test of another monitor. `domain` is the mail system that it contacted. */
export type OtherFailure = {
  domain: string
  boot_id: string | null
  started_uptime_ms: number
  outcome: Outcome | null
  /** The port of the failed service, or null if the test sent a message. */
  port: number | null
  /** The server's address, if the test got that far. */
  address?: string | null
  /** Since when that monitor has had an open incident, or null. */
  incident_since_ms?: number | null
}
/** A probe's other activity around its failing tests. */
export type ProbeRecord = {
  selfChecks: readonly SelfCheck[]
  returns: readonly NewestReturn[]
  failures: readonly OtherFailure[]
}
/** `domain`: the mail domain of the recipient; `system`: the mail system behind it (contradiction.ts). */
export type TestedSystem = { domain: string; system: string }

export type HealthEvidence = { doubted: boolean; proved: boolean; proved_since: boolean }

/** Tests and self-checks that start within this time of each other count as simultaneous. */
export const sameMomentMs = 1000

export const needsSelfCheck = ({ outcome }: Pick<OwnTest, 'outcome'>): boolean => !isPass(outcome)

/** Only self-checks that started within this span, inclusive, are evidence about the test. */
export const spanOfSelfChecks = ({ started_uptime_ms, finished_uptime_ms }: OwnTest): Span => ({
  start_ms: started_uptime_ms - selfCheckIntervalMsMin - sameMomentMs,
  end_ms: finished_uptime_ms + selfCheckWaitMs,
})

/** Used in place of a stage when the server presented an expired certificate. */
export const expiredCertificate = 'expired_certificate'

/** What the probe must have shown elsewhere before its failure counts. */
type EvidenceLevel = 'none' | 'dialogue' | 'verified_tls' | 'return'

/**
 * A response from the customer's mail server, or a returned message, needs no further evidence. Without a
 * response, the probe's outbound path may be broken. If an accepted message is lost, its return path may be.
 */
function requiredEvidence({ outcome, stage }: Pick<OwnTest, 'outcome' | 'stage'>): EvidenceLevel {
  switch (outcome) {
    case 'timeout':
      return 'return'
    case 'tls':
      return stage === expiredCertificate ? 'none' : 'verified_tls'
    case 'dns':
      return 'dialogue'
    case 'unreachable':
      return stage !== null && !beforeDialogue.has(stage) ? 'none' : 'dialogue'
    default:
      return 'none'
  }
}

/** Whether the probe must have reached another server before its failure counts. */
export const needsCorroboration = (test: Pick<OwnTest, 'outcome' | 'stage'>): boolean =>
  needsSelfCheck(test) && requiredEvidence(test) !== 'none'

/** Stages from common/smtp/client.ts. Until EHLO is answered, it may not be a mail server. */
const beforeDialogue: ReadonlySet<string> = new Set(['connect', 'banner', 'ehlo'])

/**
 * `doubted`: the probe's other tests suggest that it is at fault. `proved`: a self-check to another mail
 * system, started during the test or soon after, gave the required evidence. `proved_since`: any later test
 * of another mail system did.
 */
export function healthDuring(test: OwnTest, record: ProbeRecord, target: TestedSystem): HealthEvidence {
  if (!needsSelfCheck(test) || test.boot_id === null)
    return { doubted: false, proved: false, proved_since: false }
  const required = requiredEvidence(test)
  if (required === 'none')
    return { doubted: failsAlike(test, record, target), proved: true, proved_since: true }
  return healthByEvidence(test, required, record, target)
}

/** All that the probe tried since failed in the same way, so its host may intercept the mail port. */
function failsAlike(
  test: OwnTest,
  { selfChecks, returns, failures }: ProbeRecord,
  { domain, system }: TestedSystem,
): boolean {
  const isSince = (other: { boot_id: string | null; started_uptime_ms: number }): boolean =>
    other.boot_id === test.boot_id && other.started_uptime_ms >= test.started_uptime_ms
  if (returns.some((back) => isSince(back) && back.domain !== domain)) return false
  const others = [
    ...selfChecks.filter((selfCheck) => !selfCheck.dead && selfCheck.domain !== domain),
    ...failures.filter((failure) => failure.domain !== system && failure.domain !== domain),
  ].filter(isSince)
  return others.length > 0 && others.every(({ outcome }) => isAlike(outcome, test.outcome))
}

/**
 * Drops the failures of monitors that already had an incident at `sinceMs`, when the tested monitor still
 * worked. They have a separate cause, and a customer's dead servers must not cast doubt on the probe.
 */
export const withoutOlderIncidents = <T extends ProbeRecord>(record: T, sinceMs: number): T => ({
  ...record,
  failures: record.failures.filter(({ incident_since_ms }) => (incident_since_ms ?? sinceMs) >= sinceMs),
})

/**
 * Evidence against a probe that has no reference server: its inbox is broken, or everything else that it has
 * tried since failed in the same way.
 */
export function seemsOwnFault(
  test: OwnTest,
  { proved, proved_since }: HealthEvidence,
  record: ProbeRecord,
  target: TestedSystem,
  inboxOk: boolean,
): boolean {
  if (proved || proved_since || !needsCorroboration(test)) return false
  return (test.outcome === 'timeout' && !inboxOk) || failsAlike(test, record, target)
}

const errorResponses: readonly Outcome[] = ['refused', 'deferred', 'auth', 'blocked']

const isAlike = (other: Outcome | null, outcome: Outcome): boolean =>
  other === outcome || (other !== null && errorResponses.includes(other) && errorResponses.includes(outcome))

/**
 * `doubted`: a self-check failed during the test, or so shortly before that no other could start, and the
 * probe is at fault. The reference server is at fault instead if a simultaneous test elsewhere passed, if it
 * also fails the next self-checks, or if it was already not responding to any probe.
 */
function healthByEvidence(
  test: OwnTest,
  required: EvidenceLevel,
  record: ProbeRecord,
  { domain: targetDomain }: TestedSystem,
): HealthEvidence {
  const span = spanOfSelfChecks(test)
  const near = record.selfChecks.filter(
    ({ boot_id, started_uptime_ms: atMs }) =>
      boot_id === test.boot_id && atMs >= span.start_ms && atMs <= span.end_ms,
  )
  // A test that names a server has already shown that DNS works.
  const needsLookup = test.mx === null || test.outcome === 'dns'
  const shows = ({ outcome, reached }: Pick<SelfCheck, 'outcome' | 'reached'>): boolean =>
    givesEvidence(required, needsLookup, outcome, reached)
  const answered = near.filter(shows)
  const isSince = ({
    domain,
    boot_id,
    started_uptime_ms,
  }: Pick<NewestReturn, 'domain' | 'boot_id' | 'started_uptime_ms'>) =>
    domain !== targetDomain && boot_id === test.boot_id && started_uptime_ms >= test.started_uptime_ms
  const isProbeAtFault = (selfCheck: SelfCheck): boolean =>
    answered.some(
      (next) => answersAfter(next, selfCheck) && next.started_uptime_ms >= test.started_uptime_ms,
    ) ||
    !(otherReferencePassed(selfCheck, answered) || selfCheck.beside.some((domain) => domain !== targetDomain))
  return {
    doubted: near.some(
      (selfCheck) =>
        !selfCheck.dead && !shows(selfCheck) && castsDoubtOn(selfCheck, test) && isProbeAtFault(selfCheck),
    ),
    proved: answered.some(isSince),
    proved_since: record.returns.some(
      (back) => isSince(back) && shows({ outcome: 'ok', reached: back.reached }),
    ),
  }
}

/** An older probe reports only the outcome. A message that was sent implies an SMTP dialogue. */
function givesEvidence(
  required: EvidenceLevel,
  needsLookup: boolean,
  outcome: Outcome,
  reached: readonly Reach[] | null,
): boolean {
  if (required === 'return') return cameBack(outcome)
  if (reached === null) return required === 'verified_tls' ? cameBack(outcome) : wasSent(outcome)
  return (
    reached.includes(required === 'verified_tls' ? 'verified_tls' : 'ehlo') &&
    (!needsLookup || reached.includes('lookup'))
  )
}

/**
 * A failed self-check casts doubt on the test if it started during the test, or so shortly before that no
 * other could start. One that a probe restart interrupted does not: a test in flight at that time is
 * `not_run` itself. If the test could not send its message, only self-checks that could not send either
 * count.
 */
function castsDoubtOn({ outcome, started_uptime_ms }: SelfCheck, test: OwnTest): boolean {
  if (outcome === 'not_run' || (wasSent(outcome) && !wasSent(test.outcome))) return false
  return (
    started_uptime_ms >= test.started_uptime_ms - selfCheckIntervalMsMin &&
    started_uptime_ms <= test.finished_uptime_ms
  )
}

/** A copy without a timestamp counts: the reference server has no responder, but the message came back. */
export const cameBack = (outcome: Outcome): boolean => isPass(outcome) || outcome === 'echo'

const wasSent = (outcome: Outcome): boolean =>
  cameBack(outcome) || outcome === 'timeout' || outcome === 'bounced'

const answersAfter = (next: SelfCheck, selfCheck: SelfCheck): boolean =>
  next.reference === selfCheck.reference && next.started_uptime_ms > selfCheck.started_uptime_ms

const otherReferencePassed = (lost: SelfCheck, answered: readonly SelfCheck[]): boolean =>
  answered.some(
    ({ reference, started_uptime_ms }) =>
      reference !== lost.reference && Math.abs(started_uptime_ms - lost.started_uptime_ms) <= sameMomentMs,
  )

/**
 * Whether the reference server responds, or null if this self-check does not show it. One that has never
 * responded, or was silent while other tests passed, is dead: its silence is no evidence against a probe.
 */
export function referenceAnswers({ outcome, beside }: Pick<SelfCheck, 'outcome' | 'beside'>): boolean | null {
  if (cameBack(outcome)) return true
  return beside.length > 0 ? false : null
}
