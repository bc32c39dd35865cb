/** What the reporters on mail servers show about a failed test. */
import { minuteMs, secondMs } from '../../../common/durations.ts'
import type { ReportedTest, ServerProblem, ServerState, Trace } from '../../../common/wire/server-report.ts'
import { refusesMail } from '../reporters/spool.ts'
import type { OfReporter, Problem } from './reporter-explanation.ts'
import type { PathStep } from './steps.ts'

/** A reporter that has seen recent tests of the monitor. */
export type ReporterEvidence = {
  state: ServerState
  reported_ms: number
  /** What it says about the tests that have failed, newest first. */
  tests: readonly (ReportedTest & { reported_ms: number })[]
  /** Whoever else reads the diagnosis gets only facts about the test messages. */
  is_read_by_owner: boolean
}

export type Question = {
  /** By the test's own result. A reporter can only narrow them down. */
  suspects: readonly PathStep[]
  /** Where the monitor's message should end up. */
  destination: 'mailbox' | 'responder' | 'forward'
  address: string | undefined
  /** The server's response, if it deferred the probe itself. */
  deferral: string | undefined
  /** When the first of the failed tests started. */
  since_ms: number
  now_ms: number
}

/**
 * `is_fault`: the server has recorded that something went wrong. Otherwise the trail only ends here, which
 * may change with the next report.
 */
export type Sighting = {
  suspects: PathStep[]
  finding: OfReporter
  test_id: string | null
  is_fault: boolean
}

/** After this, a report no longer describes the present. */
const freshMs = 3 * minuteMs

export function sightingOf(reporters: readonly ReporterEvidence[], question: Question): Sighting | undefined {
  const candidates = [...question.suspects, ...(question.suspects.includes('forward') ? ['mailbox'] : [])]
  const possible = (sightings: Sighting[]) =>
    sightings.filter(({ suspects }) => suspects.some((step) => candidates.includes(step)))
  const ofTests = possible(reporters.flatMap((reporter) => sightingsOfTests(reporter, question)))
  const ofServers = possible(reporters.flatMap((reporter) => sightingOfServer(reporter, question) ?? []))
  return (
    ofTests.find(({ is_fault }) => is_fault) ??
    // A gateway passes the message on to a server that may have a reporter too.
    ofTests.find(({ suspects }) => suspects.length === 1) ??
    ofServers[0] ??
    ofTests[0]
  )
}

type Seen = Omit<OfReporter, 'source' | 'host' | 'system' | 'log'> & {
  suspects: PathStep[]
  is_fault: boolean
}

function sightingsOfTests(reporter: ReporterEvidence, question: Question): Sighting[] {
  return reporter.tests.flatMap((test) => {
    const seen = seenOf(test, question)
    // A reporter that has gone silent may have missed the rest of the way.
    const isOutdated = seen?.code === 'queued' && question.now_ms - test.reported_ms > freshMs
    return seen === undefined || isOutdated ? [] : sighting(reporter, question, seen, test.id)
  })
}

function seenOf({ incoming, responder, outgoing }: ReportedTest, question: Question): Seen | undefined {
  if (question.destination === 'mailbox') {
    const isOutgoingOnly = question.suspects.every((step) => step === 'submission')
    if (isOutgoingOnly) return outgoing && seenOutgoing(outgoing, 'submission')
    return incoming && { ...seenIncoming(incoming, 'mailbox'), for_mailbox: true }
  }
  if (question.destination === 'forward') return incoming && seenForwarded(incoming)
  if (outgoing !== undefined) return seenOutgoing(outgoing, 'reply')
  const response = responder?.reason ?? null
  switch (responder?.action) {
    case 'answered':
      return { code: 'reply_missing', is_outgoing: true, suspects: ['reply'], is_fault: false }
    case 'not_sent':
      return {
        code: 'responder_failed',
        is_outgoing: true,
        response,
        // It has received and verified the message, but the mail server does not take its reply.
        suspects: ['reply'],
        is_fault: true,
      }
    case 'ignored':
      return {
        code: 'responder_ignored',
        is_outgoing: false,
        response,
        suspects: ['responder'],
        is_fault: true,
      }
    case undefined:
      return incoming && seenIncoming(incoming, 'responder')
  }
}

const isFault = ({ state }: Trace): boolean => state !== 'queued' && state !== 'sent'

function seenOutgoing(trace: Trace, step: PathStep): Seen {
  const { state: code, ...facts } = trace
  return { code, ...facts, is_outgoing: true, suspects: [step], is_fault: isFault(trace) }
}

function seenIncoming(trace: Trace, last: Question['destination']): Seen {
  const { state: code, ...facts } = trace
  const suspects = incomingSuspects(trace, last)
  return { code, ...facts, is_outgoing: false, suspects, is_fault: isFault(trace) }
}

/** The message keeps its id, so the log cannot tell a forward from the hand-over to an inner server. */
function seenForwarded(trace: Trace): Seen {
  const seen: Seen = { ...seenIncoming(trace, 'forward'), for_mailbox: true }
  return trace.next === 'server' && trace.state !== 'held'
    ? { ...seen, suspects: ['queue', 'forward'] }
    : seen
}

function incomingSuspects({ state, next, response }: Trace, last: Question['destination']): PathStep[] {
  if (state === 'rejected') return ['mx']
  if (state === 'held' || state === 'queued' || next === 'filter') return ['queue']
  // Postfix has not tried a transport that is in `defer_transports`.
  if (response?.includes('deferred transport')) return ['queue']
  if (state === 'sent')
    return next === 'mailbox' || next === 'command' ? [last] : ['queue', 'mailbox', 'responder', 'reply']
  if (next === 'command') return [last]
  return next === 'mailbox' ? ['mailbox'] : ['queue']
}

/** For a message that did not get far enough for its id to be logged. */
function sightingOfServer(reporter: ReporterEvidence, question: Question): Sighting | undefined {
  const { state, reported_ms, is_read_by_owner } = reporter
  const found = (seen: Pick<Seen, 'code' | 'response' | 'suspects'>) =>
    sighting(reporter, question, { ...seen, is_outgoing: false, is_fault: true }, null)
  const [refusal] = state.refusals
    .filter(({ recipient, age_s }) => {
      const isOurs =
        recipient === null ? is_read_by_owner : recipient.toLowerCase() === question.address?.toLowerCase()
      return isOurs && isDuring(question, reported_ms, age_s)
    })
    .toSorted((a, b) => a.age_s - b.age_s)
  if (refusal !== undefined) {
    const { action, response } = refusal
    const step = action === 'discarded' || action === 'held' ? 'queue' : 'mx'
    return found({ code: action === 'deferred' ? 'refused' : action, response, suspects: [step] })
  }
  if (!is_read_by_owner || question.now_ms - reported_ms > freshMs) return undefined
  if (!state.is_running) return found({ code: 'stopped', suspects: ['mx'] })
  // The log may name only the problem, and a full disk stops the log too.
  const unlogged = found({ code: 'refused', response: question.deferral ?? null, suspects: ['mx'] })
  const { problem } = unlogged.finding
  return problem && (question.deferral || isSpoolFull(state) || problem.part === 'fatal')
    ? unlogged
    : undefined
}

/** The probe's clock may be a little ahead. */
const skewMs = 10 * secondMs
const isDuring = ({ since_ms }: Question, reportedMs: number, ageS: number): boolean =>
  reportedMs - ageS * secondMs >= since_ms - skewMs

const isSpoolFull = ({ spool }: ServerState): boolean => spool !== null && refusesMail(spool)

function sighting(
  reporter: ReporterEvidence,
  question: Question,
  seen: Seen,
  test_id: string | null,
): Sighting {
  const { suspects, is_fault, ...facts } = seen
  const { host, system, log, queue } = reporter.state
  const finding: OfReporter = { source: 'reporter', host, system, log, ...facts }
  if (!reporter.is_read_by_owner || question.now_ms - reporter.reported_ms > freshMs)
    return { suspects, is_fault, test_id, finding }
  const queued = ['queued', 'deferred', 'held'].includes(seen.code) ? queue?.messages : undefined
  const problem = problemBehind(seen, reporter, question)
  return { suspects, is_fault, test_id, finding: { ...finding, queued, problem } }
}

/**
 * What Postfix and Exim respond when this part fails, without naming it. A server may also have a failing
 * part that it does without, so any other response has another cause.
 */
const symptoms: Record<ServerProblem['part'], RegExp> = {
  milter: /4\.7\.1 Service unavailable/i,
  policy_service: /4\.3\.5 .*Server configuration problem/i,
  table: /4\.3\.[05] |4\.6\.0 |lookup failure|resolver failure/i,
  disk: /4\.3\.[01] |\b452 |space/i,
  transport: /transport unavailable/i,
  fatal:
    /mail transport|resolver failure|lost connection|(service|unexpected) failure|local problem|4\.3\.0 /i,
}

function problemBehind(seen: Seen, reporter: ReporterEvidence, question: Question): Problem | undefined {
  const { state, reported_ms } = reporter
  const mayHaveOne = ['refused', 'rejected', 'queued', 'deferred', 'reply_missing', 'responder_failed']
  if (!mayHaveOne.includes(seen.code) || (seen.next === 'server' && seen.next_name)) return undefined
  if (isSpoolFull(state)) return { part: 'spool_full' }
  const explains = ({ part }: ServerProblem) =>
    seen.response ? symptoms[part].test(seen.response) : seen.is_outgoing || part !== 'milter'
  const [latest] = state.problems
    .filter((problem) => explains(problem) && isDuring(question, reported_ms, problem.age_s))
    // The queue manager's complaint about a transport is only the symptom of its fatal error.
    .toSorted((a, b) => Number(b.part === 'fatal') - Number(a.part === 'fatal') || a.age_s - b.age_s)
  return latest && { part: latest.part, text: latest.text }
}
