/**
 * What a probe's other mail says about one failing test: its control trips, and its mail to other monitors.
 * How much proof a test needs depends on what it saw. All times are by the clock of one boot of the probe's
 * machine, which nobody can set. Tests under another boot cannot be compared with it.
 */
import { controlTurnMs } from '../../../common/limits.ts'
import type { Outcome, Reach } from '../../../common/wire/results.ts'
import { isPass, selfCheckWaitMs } from '../evaluation/verdict.ts'
import type { Span } from '../time/spans.ts'

/**
 * A test as its probe reports it, in ms since the boot. `boot_id`: null in reports from before probes sent
 * it.
 */
export type OwnTest = {
  outcome: Outcome
  /** The stage of the dialogue that failed, or `expiredCertificate`. */
  stage: string | null
  /** The mail server that the test met, by name or address; null: none was found. */
  mx: string | null
  boot_id: string | null
  started_uptime_ms: number
  finished_uptime_ms: number
}

/**
 * A control trip that has ended. `domain`: the mail domain of the reference. `beside`: if the trip was lost,
 * the mail domains from which mail sent at the same moment has come back.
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
  /** The reference had answered nobody before either. */
  dead: boolean
}
/** The newest mail to that domain that has come back. */
export type NewestReturn = {
  domain: string
  boot_id: string | null
  started_uptime_ms: number
  reached: readonly Reach[] | null
}
/** The newest failing test of another monitor; `domain`: the mail system that it met. */
export type OtherFailure = {
  domain: string
  boot_id: string | null
  started_uptime_ms: number
  outcome: Outcome | null
  /** Of the service that failed; null: mail failed. */
  port: number | null
  /** Of the server, if the test got that far. */
  address?: string | null
  /** Since when that monitor has had an open incident; null: it has none. */
  incident_since_ms?: number | null
}
/** What is known of a probe around its failing tests. */
export type ProbeRecord = {
  trips: readonly SelfCheck[]
  returns: readonly NewestReturn[]
  failures: readonly OtherFailure[]
}
/**
 * `domain`: the mail domain of the test's recipient; `system`: the mail system behind it (contradiction.ts).
 */
export type TestedSystem = { domain: string; system: string }

export type HealthBeside = { doubted: boolean; proved: boolean; proved_since: boolean }

/**
 * Mail sent within this time counts as sent at the same moment: two control trips, or one and mail to a
 * monitor.
 */
export const sameMomentMs = 1000

/** A test that came back needs no proof. */
export const needsSelfCheck = ({ outcome }: Pick<OwnTest, 'outcome'>): boolean => !isPass(outcome)

/** Only control trips that started within this span, both ends included, say anything about the test. */
export const spanOfSelfChecks = ({ started_uptime_ms, finished_uptime_ms }: OwnTest): Span => ({
  start_ms: started_uptime_ms - controlTurnMs - sameMomentMs,
  end_ms: finished_uptime_ms + selfCheckWaitMs,
})

/** In the place of a stage: the server showed a certificate whose time was over. */
export const expiredCertificate = 'expired_certificate'

/** What the probe must have shown elsewhere before its failure counts. */
type EvidenceLevel = 'none' | 'dialogue' | 'verified_tls' | 'return'

/**
 * A test that got an answer from the customer's mail server, or got mail back, needs no further proof. If
 * nobody answered, the way there may be broken on our side; if the mail was taken and is gone, the way back.
 */
function proofFor({ outcome, stage }: Pick<OwnTest, 'outcome' | 'stage'>): EvidenceLevel {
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

/** Whether the probe must have reached somebody else before its failure counts. */
export const needsCorroboration = (test: OwnTest): boolean =>
  needsSelfCheck(test) && proofFor(test) !== 'none'

/**
 * Stages of the dialogue (common/smtp/client.ts). Until EHLO is answered, nobody knows that a mail server is
 * there.
 */
const beforeDialogue: ReadonlySet<string> = new Set(['connect', 'banner', 'ehlo'])

/**
 * `doubted`: the probe's other mail speaks against its report. `proved`: a control trip to another mail
 * system, sent during the test or soon after it, has shown what is needed. `proved_since`: so has any later
 * mail to another mail system.
 */
export function healthBeside(test: OwnTest, record: ProbeRecord, target: TestedSystem): HealthBeside {
  if (!needsSelfCheck(test) || test.boot_id === null)
    return { doubted: false, proved: false, proved_since: false }
  const proof = proofFor(test)
  if (proof === 'none') return { doubted: failsAlike(test, record, target), proved: true, proved_since: true }
  return healthByEvidence(test, proof, record, target)
}

/**
 * Everything that the probe has tried since has failed in the same way: its host may intercept the mail port.
 */
function failsAlike(
  test: OwnTest,
  { trips, returns, failures }: ProbeRecord,
  { domain, system }: TestedSystem,
): boolean {
  const isSince = (other: { boot_id: string | null; started_uptime_ms: number }): boolean =>
    other.boot_id === test.boot_id && other.started_uptime_ms >= test.started_uptime_ms
  if (returns.some((back) => isSince(back) && back.domain !== domain)) return false
  const others = [
    ...trips.filter((selfCheck) => !selfCheck.dead && selfCheck.domain !== domain),
    ...failures.filter((failure) => failure.domain !== system && failure.domain !== domain),
  ].filter(isSince)
  return others.length > 0 && others.every(({ outcome }) => isAlike(outcome, test.outcome))
}

/**
 * Without the failures of monitors that were in trouble already at `sinceMs`, when the tested one still
 * worked. They have a cause of their own, and a customer's dead servers must not cast doubt on the probe.
 */
export const withoutOlderTroubles = <T extends ProbeRecord>(record: T, sinceMs: number): T => ({
  ...record,
  failures: record.failures.filter(({ incident_since_ms }) => (incident_since_ms ?? sinceMs) >= sinceMs),
})

/**
 * Evidence against a probe that has no reference to ask: its inbox is out of order, or whatever else it has
 * tried since has failed in the same way.
 */
export function seemsOwnFault(
  test: OwnTest,
  { proved, proved_since }: HealthBeside,
  record: ProbeRecord,
  target: TestedSystem,
  inboxOk: boolean,
): boolean {
  if (proved || proved_since || !needsCorroboration(test)) return false
  return (test.outcome === 'timeout' && !inboxOk) || failsAlike(test, record, target)
}

const saidNo: readonly Outcome[] = ['refused', 'deferred', 'auth', 'blocked']

const isAlike = (other: Outcome | null, outcome: Outcome): boolean =>
  other === outcome || (other !== null && saidNo.includes(other) && saidNo.includes(outcome))

/**
 * `doubted`: a control trip was lost during the test, or so shortly before that none could be sent with it,
 * and the probe is to blame. The reference is to blame instead if mail sent elsewhere at the same moment has
 * come back, if it does not answer the next trips either, or if it had answered nobody before.
 */
function healthByEvidence(
  test: OwnTest,
  proof: EvidenceLevel,
  record: ProbeRecord,
  { domain: targetDomain }: TestedSystem,
): HealthBeside {
  const span = spanOfSelfChecks(test)
  const near = record.trips.filter(
    ({ boot_id, started_uptime_ms: atMs }) =>
      boot_id === test.boot_id && atMs >= span.start_ms && atMs <= span.end_ms,
  )
  // A test that names a server has resolved that name itself.
  const needsLookup = test.mx === null || test.outcome === 'dns'
  const shows = ({ outcome, reached }: Pick<SelfCheck, 'outcome' | 'reached'>): boolean =>
    showsProof(proof, needsLookup, outcome, reached)
  const answered = near.filter(shows)
  const isSince = ({
    domain,
    boot_id,
    started_uptime_ms,
  }: Pick<NewestReturn, 'domain' | 'boot_id' | 'started_uptime_ms'>) =>
    domain !== targetDomain && boot_id === test.boot_id && started_uptime_ms >= test.started_uptime_ms
  const isOnProbe = (selfCheck: SelfCheck): boolean =>
    answered.some(
      (next) => answersAfter(next, selfCheck) && next.started_uptime_ms >= test.started_uptime_ms,
    ) || !(partnerReturned(selfCheck, answered) || selfCheck.beside.some((domain) => domain !== targetDomain))
  return {
    doubted: near.some(
      (selfCheck) =>
        !selfCheck.dead && !shows(selfCheck) && speaksAgainst(selfCheck, test) && isOnProbe(selfCheck),
    ),
    proved: answered.some(isSince),
    proved_since: record.returns.some(
      (back) => isSince(back) && shows({ outcome: 'ok', reached: back.reached }),
    ),
  }
}

/** An older probe reports only the outcome. Mail that got out has met a mail server. */
function showsProof(
  proof: EvidenceLevel,
  needsLookup: boolean,
  outcome: Outcome,
  reached: readonly Reach[] | null,
): boolean {
  if (proof === 'return') return cameBack(outcome)
  if (reached === null) return proof === 'verified_tls' ? cameBack(outcome) : gotOut(outcome)
  return (
    reached.includes(proof === 'verified_tls' ? 'verified_tls' : 'ehlo') &&
    (!needsLookup || reached.includes('lookup'))
  )
}

/**
 * A trip speaks against the test if it was lost during it, or so shortly before that no other could be sent
 * with it. A trip that was cut short by a restart of the probe does not: a test whose mail was out by then is
 * `not_run` itself. For a test whose mail never got out, only trips that did not get out either count.
 */
function speaksAgainst({ outcome, started_uptime_ms }: SelfCheck, test: OwnTest): boolean {
  if (outcome === 'not_run' || (gotOut(outcome) && !gotOut(test.outcome))) return false
  return (
    started_uptime_ms >= test.started_uptime_ms - controlTurnMs &&
    started_uptime_ms <= test.finished_uptime_ms
  )
}

/** A copy without a stamp will do: that reference has no responder, but the mail is back. */
export const cameBack = (outcome: Outcome): boolean => isPass(outcome) || outcome === 'echo'

const gotOut = (outcome: Outcome): boolean =>
  cameBack(outcome) || outcome === 'timeout' || outcome === 'bounced'

const answersAfter = (next: SelfCheck, selfCheck: SelfCheck): boolean =>
  next.reference === selfCheck.reference && next.started_uptime_ms > selfCheck.started_uptime_ms

const partnerReturned = (lost: SelfCheck, answered: readonly SelfCheck[]): boolean =>
  answered.some(
    ({ reference, started_uptime_ms }) =>
      reference !== lost.reference && Math.abs(started_uptime_ms - lost.started_uptime_ms) <= sameMomentMs,
  )

/**
 * Whether the reference answers, as far as this trip shows; null: it does not show that. A reference that has
 * answered nobody yet, or was silent while other mail came back, is dead: its silence says nothing about the
 * next probe that meets it.
 */
export function referenceAnswers({ outcome, beside }: Pick<SelfCheck, 'outcome' | 'beside'>): boolean | null {
  if (cameBack(outcome)) return true
  return beside.length > 0 ? false : null
}
