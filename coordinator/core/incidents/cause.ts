import { withLoginAdvice } from '../../../common/dialogue/login-advice.ts'
import { formatDuration } from '../../../common/durations.ts'
import { relayCapOf } from '../../../common/wire/relay-cap.ts'
import { type Outcome, ownNetworkStage } from '../../../common/wire/results.ts'
import type { VoteView } from '../evaluation/evidence.ts'
import { hasTimedOut, whyNotConnected } from './connection-failure.ts'
import { type Diagnosis, diagnose, type FailureStage, type TestEvidence } from './diagnosis.ts'

/** `place` is the failure stage, or null if no result shows it. */
export type Cause = { outcome: Outcome | 'no_data'; place: FailureStage | null; text: string }

/**
 * The failing votes with the most frequent outcome; the first outcome wins a tie. If no failure counts yet,
 * uses those that do not count.
 */
export function leadingFailures(votes: readonly VoteView[]): VoteView[] {
  const others = votes.filter((vote) => vote.outcome !== null && vote.vote !== 'pass')
  const counted = others.filter((vote) => vote.vote === 'fail')
  const failing = counted.length > 0 ? counted : others
  const alike = (outcome: Outcome | null) => failing.filter((vote) => vote.outcome === outcome)
  const [first] = failing.toSorted((a, b) => alike(b.outcome).length - alike(a.outcome).length)
  return first === undefined ? [] : alike(first.outcome)
}

/**
 * Describes the vote with the most specific evidence. `evidence` is keyed by test id. `passing`: the regions
 * that pass, if none fails but they are too few for a quorum.
 */
export function describeCause(
  failures: readonly VoteView[],
  evidence: ReadonlyMap<string, TestEvidence>,
  timeoutS: number,
  passing: readonly string[] = [],
): Cause {
  const diagnosed = failures.flatMap((vote) => {
    if (vote.outcome === null) return []
    const test = evidence.get(vote.test_id ?? '') ?? { outcome: vote.outcome, detail: {}, late: null }
    return [{ vote, outcome: vote.outcome, test, diagnosis: asVoted(vote, diagnose(test)) }]
  })
  const best =
    diagnosed.find(
      ({ diagnosis }) => diagnosis?.evidence !== 'nothing' && diagnosis?.evidence !== 'relayed',
    ) ?? diagnosed[0]
  if (best === undefined) return { outcome: 'no_data', place: null, text: noDataText(passing) }
  const { vote, outcome, test, diagnosis } = best
  if (diagnosis === null) return { outcome, place: null, text: 'mail returns' }
  const { direction } = test.detail
  const seen = (direction === undefined ? '' : directionText[direction]) + sentence(diagnosis, test, timeoutS)
  if (vote.vote !== 'abstain' && vote.reason !== 'awaiting_proof')
    return { outcome, place: diagnosis.place, text: seen }
  const why = diagnosis.place === 'our_side' ? undefined : whyNotCounted[vote.reason]
  return { outcome, place: 'our_side', text: why === undefined ? seen : `${why}: ${seen}` }
}

const relayCapped = 'tests skipped at the relay cap'
export const isRelayCap = (cause: string): boolean => cause.startsWith(relayCapped)

const directionText = { incoming: 'incoming: ', outgoing: 'outgoing: ', both: 'both directions: ' }

/** A policy rejection is blamed on the server only if all regions are rejected. */
const asVoted = ({ vote }: VoteView, diagnosis: Diagnosis | null): Diagnosis | null =>
  diagnosis?.evidence === 'blocked' && vote === 'fail'
    ? { ...diagnosis, evidence: 'refuses_all', place: 'refused' }
    : diagnosis

const noDataText = (passing: readonly string[]): string =>
  passing.length === 0
    ? 'no results from any probe'
    : `only ${passing.join(', ')} reporting, too few for a quorum: add a location`

/**
 * Why a probe's vote does not count. It prefixes the cause, so that the reader sees at once that the problem
 * may be on our side.
 */
const whyNotCounted: Partial<Record<VoteView['reason'], string>> = {
  probe_unproven: 'probe not verified',
  // The self-check can still be pending at the confirmation deadline, because each new test gets another
  // minute for it.
  awaiting_proof: 'probe not verified',
  fails_widely: 'probe may be faulty',
  never_passed_greylisting: 'probe may be greylisted',
  responder_not_updated: 'responder may not know probe',
}

/** Causes are stored, so an open incident may still have the wording of an earlier version. */
const earlierDoubts = ['our probe unproven', 'our probe fails widely', 'our probe perhaps greylisted']

/** Removes the prefix from `whyNotCounted`, for messages that state the doubt themselves. */
export function withoutDoubt(text: string): string {
  const doubt = [...Object.values(whyNotCounted), ...earlierDoubts].find((why) => text.startsWith(`${why}: `))
  return doubt === undefined ? text : text.slice(doubt.length + 2)
}

/** The order is event, server response, host, so that truncation removes the host name first. */
function sentence(
  { evidence, words }: Diagnosis,
  { service, detail, late }: TestEvidence,
  timeoutS: number,
): string {
  const isOutgoing = detail.direction === 'outgoing'
  const inMailbox = service === 'mailbox'
  // In a mailbox check, the message may be rejected before it reaches the mailbox.
  const what = inMailbox && (detail.port === undefined || isOutgoing) ? 'mail' : (service ?? 'mail')
  const response = words === null ? '' : `: ${withLoginAdvice(words)}`
  // A bounce does not come from the server that the probe contacted.
  const by = detail.mx === undefined || detail.dsn_words !== undefined ? '' : ` (${detail.mx})`
  const awaited = isOutgoing ? 'received' : inMailbox ? 'found' : 'back'
  const notBack = `not ${awaited} in ${formatDuration((detail.short_timeout_s ?? timeoutS) * 1000)}`
  const after = late === null ? '' : `, after ${formatDuration(late.rtt_ms)}`
  switch (evidence) {
    case 'not_run':
      if (detail.stage === 'oauth') return detail.reason ?? 'no OAuth access token'
      if (detail.stage === ownNetworkStage) return 'our probe has no working DNS or uplink'
      if (relayCapOf(detail) !== null) return `${relayCapped} of ${relayCapOf(detail)} messages an hour`
      if (detail.stage?.startsWith('relay_')) return `our relay failed (${detail.relay})`
      return 'our probe could not run the test'
    case 'blocked':
      return `our probe is blocked${response}${by}`
    case 'refuses_all':
      return `all our locations are rejected${response}${by}`
    case 'late_on_the_way_back':
      return `reply delayed on its way back${after}${response}`
    case 'late':
      return `mail came back late${after}${response}`
    case 'no_route':
      return `no mail server found in DNS${response}`
    case 'no_connection':
      if (!brokeOff(detail.stage)) return whyNotConnected(detail)
      return `${hasTimedOut(detail) ? 'timed out' : 'connection lost'} at ${detail.stage}${response}${by}`
    case 'no_tls':
      if (detail.certificate?.problem !== undefined) return `certificate ${detail.certificate.problem}${by}`
      return `no TLS${response}${by}`
    case 'no_login':
      return `login failed${response}${by}`
    case 'over_limit':
      return detail.reason ?? 'mailbox over limit'
    case 'refused':
      return `${detail.stage === 'auth' ? 'no usable login method' : `${what} rejected`}${response}${by}`
    case 'deferred':
      return `${detail.stage === 'auth' ? 'login failed' : `${what} deferred`}${response}${by}`
    case 'unstamped':
      return 'mail came back, but not through the responder'
    case 'responder_failed':
      return `responder failed${response}`
    case 'bounced_after_delay':
    case 'bounced':
      return `mail bounced${response}`
    case 'delayed':
      return `mail delayed${response}`
    case 'unanswered':
      return `no response to DATA, mail ${notBack}${by}`
    case 'relayed':
      return `mail delayed or lost, ${notBack} (sent via ${detail.relay})`
    case 'nothing':
      return `mail accepted, ${notBack}${response}${by}`
  }
}

/** The connection was established, and broke during the dialogue. */
const brokeOff = (stage: string | undefined): boolean => stage !== undefined && stage !== 'connect'
