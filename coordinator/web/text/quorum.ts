/** The quorum in sentences: what each location saw, what is awaited, and when the alert would leave. */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import { listed } from '../../core/operations/readiness/item.ts'
import { quorumText } from '../../core/text/quorum.ts'
import { asSentence } from '../api/problem.ts'
import type { Confirmation, Monitor, Quorum } from '../api/resources.ts'
import { verdictReason } from './reasons.ts'
import { clockTime, howLong, timeOf } from './time.ts'
import { noAlertsMark, noAlertsSentence } from './time-to-alert.ts'
import { type Mark, outcomeMark, verdictMark } from './verdicts.ts'

type Vote = Quorum['votes'][number]

const at = (time: string): string => clockTime(time, true)
const withWait = (time: string, nowMs: number): string => `${at(time)} (in ${howLong(timeOf(time) - nowMs)})`
const isAhead = (time: string | null, nowMs: number): time is string => timeOf(time) > nowMs

/** Its test has failed, but that does not count yet. */
const isPending = ({ reason }: Vote): boolean => reason === 'retest_awaited' || reason === 'awaiting_proof'

const isUnproven = ({ reason }: Vote): boolean => reason === 'probe_unproven'

/** The locations that people can see failing, whether or not that counts. */
function seenFailing({ votes }: Quorum): number {
  const locationsOf = (has: (vote: Vote) => boolean) =>
    new Set(votes.filter(has).map(({ location }) => location))
  const failed = locationsOf((vote) => vote.verdict === 'fail' || isPending(vote) || isUnproven(vote))
  return failed.difference(locationsOf(({ verdict }) => verdict === 'pass')).size
}

export const progressText = (quorum: Quorum): string =>
  quorumText({ ...quorum, failing: seenFailing(quorum) })

export function voteMark(vote: Vote, kind: Kind): Mark {
  const { verdict, outcome, offline, reason } = vote
  if (verdict === 'abstain') return verdictMark(verdict, kind)
  if (outcome === null || reason === 'stale')
    return { ...verdictMark('no_data'), word: offline ? 'offline' : 'no result' }
  return { ...outcomeMark(outcome, kind), ...(isPending(vote) && { tone: 'warn', shape: 'clock' }) }
}

/** `isFinal`: the outage was confirmed with these votes, so nothing more is awaited. */
export function voteText(vote: Vote, { votes }: Quorum, kind: Kind, isFinal: boolean): string {
  const { failed_at, retest_failed_at } = vote
  const alike = votes.filter((other) => other !== vote && other.location === vote.location)
  const names = alike.map(({ region }) => (region === vote.region ? 'another probe there' : region))
  return [
    failureText(vote, votes),
    retest_failed_at &&
      (retest_failed_at === failed_at
        ? 'A follow-up test failed too'
        : `The re-test failed at ${at(retest_failed_at)}`),
    stateText(vote, kind, isFinal),
    alike.length > 0 && `Counts as one location with ${listed([...new Set(names)])}`,
  ]
    .flatMap((sentence) => (sentence ? asSentence(sentence) : []))
    .join(' ')
}

/** `all` is in the order in which they began to fail. */
function failureText(vote: Vote, all: readonly Vote[]) {
  const { failed_before, failing_since_at, failed_at, tested_at, verdict } = vote
  if (failed_before && failed_at) return `Was already failing, and failed again at ${at(failed_at)}`
  const failed = failed_at && `Its test failed at ${at(failed_at)}`
  if (failing_since_at === null)
    return failed ?? (verdict === 'fail' && tested_at && `Last failed at ${at(tested_at)}`)
  const since = `${vote === all[0] ? 'Saw it first, at' : 'Failing since'} ${at(failing_since_at)}`
  return failed === null || failed_at === null || at(failed_at) === at(failing_since_at)
    ? since
    : `${since}. ${failed}`
}

function stateText(vote: Vote, kind: Kind, isFinal: boolean): string | null {
  const { verdict, reason, tested_at, offline } = vote
  if (verdict === 'fail') return null
  if (verdict === 'pass') return tested_at && `Passed at ${at(tested_at)}`
  if (verdict === 'abstain') return verdictReason(reason, kind)
  if (offline) return 'A missing result never counts as a failure'
  if (isFinal) return 'The outage was confirmed without it'
  return reason === 'no_test_yet' ? 'Waiting for its test' : verdictReason(reason, kind)
}

export function awaitedText(confirmation: Confirmation, nowMs: number): string {
  const { awaited, passing, needed, votes } = confirmation
  if (awaited.length === 0) return 'The outage is about to be confirmed.'
  const failing = seenFailing(confirmation)
  const majority = failing >= needed && failing <= passing ? ', and more locations must fail than pass' : ''
  const sentences = awaited.map(({ kind, regions, due_at }) => {
    const names = listed(regions)
    const due = isAhead(due_at, nowMs) ? withWait(due_at, nowMs) : null
    const texts: Record<typeof kind, string> = {
      retest: `Waiting for the re-test from ${names}${due ? `, due at ${due}` : ''}`,
      result: `Waiting for a result from ${names}`,
      self_check: `Waiting for the self-check in ${names}, which rules out a fault of the probe`,
      lasting_failure: due
        ? `Waiting to see if the failure lasts until ${due}`
        : 'Waiting for a test to show that the failure has lasted',
      more_failures: `Tests pass from ${names}${majority}`,
      more_locations: 'Too few locations have a result that counts, so no outage can be confirmed',
    }
    return `${texts[kind]}.`
  })
  if (votes.some(isUnproven)) sentences.push('A failure without a passed self-check does not count.')
  return sentences.join(' ')
}

/** Null while an incident is open: its escalation says who is alerted. */
export function alertText(confirmation: Confirmation, monitor: Monitor, nowMs: number): string | null {
  const { awaited, alerts_at, votes_due_at } = confirmation
  const awaits = (wanted: (typeof awaited)[number]['kind']) => awaited.some(({ kind }) => kind === wanted)
  if (monitor.incident_id !== null) return null
  if (monitor.maintenance !== null) return 'Nobody is alerted during maintenance.'
  if (noAlertsMark(monitor) !== null) return 'This monitor alerts nobody, even once an outage is confirmed.'
  const obstacle = noAlertsSentence(monitor.detection_bound_lacks)
  if (obstacle !== null) return obstacle
  const deadline = isAhead(votes_due_at, nowMs)
    ? ` The locations have until ${withWait(votes_due_at, nowMs)}.`
    : ''
  if (awaits('more_locations'))
    return awaits('more_failures')
      ? `If that lasts, the operator is alerted with UNCONFIRMED.${deadline}`
      : `If tests keep failing, MAYBE DOWN follows.${deadline}`
  if (awaits('more_failures')) return 'No outage alert is sent while that lasts.'
  return isAhead(alerts_at, nowMs)
    ? `If it is confirmed, the alert goes out by ${withWait(alerts_at, nowMs)}.`
    : `If it is confirmed, the alert follows.${deadline}`
}
