/** Holds a timeout until the IMAP mailbox has been searched a last time. Pure. */

import { forwardMailboxStage } from '../../common/outcomes.ts'
import type { Uncounted } from '../../common/reason-codes.ts'
import type { ResultDetail } from '../../common/wire/results.ts'
import { searchMsMax } from '../inbox/searches.ts'
import { endRoundTrip } from './round-trip-end.ts'
import type { Instant, RoundTrip, TestEvent, Transition } from './round-trip-state.ts'

/** Another search may have just begun. */
const waitMsMax = 2 * searchMsMax + 5000

/** Until when the test waits for its last search. Undefined if it is not waiting. */
export const searchEndOf = ({ search }: RoundTrip): number | undefined =>
  search && search.result === undefined ? search.startedMs + waitMsMax : undefined

/** When to search early, so that a message in a new folder does not count as slow. */
export const earlySearchMarkOf = ({ course, startedAt, told, phase }: RoundTrip): number =>
  course.searchAfterMs === undefined || told.search || phase !== 'out'
    ? Number.POSITIVE_INFINITY
    : startedAt.monotonicMs + course.searchAfterMs

/** The state in which the wait has ended, if this event ends it. */
export function afterSearch(state: RoundTrip, event: TestEvent, now: Instant): RoundTrip | undefined {
  const endMs = searchEndOf(state)
  if (state.search === undefined || endMs === undefined) return undefined
  if (event.kind !== 'searched' && !(event.kind === 'timer' && now.monotonicMs >= endMs)) return undefined
  const result = event.kind === 'searched' && event.isFinished ? 'finished' : 'unfinished'
  return { ...state, search: { ...state.search, result } }
}

/** For an event after the deadline. What the search finds may have been there in time. */
export function withLateFind(state: RoundTrip, { kind }: TestEvent): RoundTrip {
  const { search, course } = state
  const isAwaited = kind === 'returned' || (kind === 'echo' && (course.acceptEcho || course.bothWays))
  return search && isAwaited ? { ...state, search: { ...search, result: 'found' } } : state
}

export const searchDoubts = {
  unfinished: {
    reason: 'The message was not found, but the mailbox could not be searched completely.',
    reason_code: 'search_unfinished',
  },
  found: { reason: 'The message was found only after the timeout, and may have arrived before it.' },
} as const

/** What happens at the deadline. Undefined if the test may fail. */
export function searchFirst(state: RoundTrip, now: Instant): Transition | undefined {
  const { course, phase, resumed, search, sent } = state
  if (course.searchAfterMs === undefined || phase !== 'out' || resumed !== undefined) return undefined
  if (search === undefined)
    return {
      state: { ...state, search: { startedMs: now.monotonicMs } },
      effects: [{ kind: 'search', isAwaited: true }],
      reason: 'failure_held',
    }
  if (search.result === undefined) return { state, effects: [], reason: 'nothing_to_do' }
  // An inbox that cannot be searched is just what a self-check has to show.
  if (search.result === 'finished' || course.kind === 'control') return undefined
  const stage = course.forwarded && { stage: forwardMailboxStage }
  const detail = { ...sent?.detail, ...stage, ...searchDoubts[search.result] }
  return endRoundTrip(state, { outcome: 'not_run', hard: false, detail }, now)
}

const uncountedReasons: Record<Uncounted, string> = {
  only_auto_reply: 'Only an automatic reply to the test message arrived, which does not count.',
  only_report: 'Only a receipt or report about the test message arrived, which does not count.',
  only_quote: 'Only another message that quotes the test message arrived, which does not count.',
}

export const uncountedDetail = ({ uncounted }: { uncounted?: Uncounted | undefined }): ResultDetail =>
  uncounted === undefined ? {} : { reason: uncountedReasons[uncounted], reason_code: uncounted }
