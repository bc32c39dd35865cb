/**
 * Finds a server that now and then rejects or bounces a message, by the same statistics as lost mail. Its
 * response is the evidence, so a rejection needs neither a self-check nor a wait.
 */
import { minuteMs } from '../../../common/durations.ts'
import { dnsCacheMs } from '../../../common/limits.ts'
import type { MonitorTarget } from '../../../common/wire/assignment.ts'
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import type { Evidence } from '../evaluation/evidence.ts'
import { deferralOf } from '../evaluation/greylisting.ts'
import { isPass } from '../evaluation/verdict.ts'
import { type ImpairmentHistory, impairedSpans } from '../fleet/impairments.ts'
import type { Span } from '../time/spans.ts'
import { isDuring, type SentMessage } from './messages.ts'
import { hasStopped, isLost, losingSinceMs } from './pattern.ts'
import { type Loss, lossIn } from './review.ts'

type Test = { outcome: Outcome; detail: ResultDetail }
export type OfferedMessage = Omit<SentMessage, 'status'> & Test

export type OfferedMail = {
  target: MonitorTarget
  /** The newest that have passed or have one of `rejectingOutcomes`, oldest first. */
  messages: readonly OfferedMessage[]
  excluded: readonly Span[]
  /** Messages sent until then belong to a warning that has ended, and open no other. */
  settled_ms: number
}

/** Here `lost` counts the rejected messages. `response` is the latest. */
export type Rejections = Loss & { response: string | null }

/** A rejection of our probe is `blocked`, and one by our relay `not_run`. */
export const rejectingOutcomes: Outcome[] = ['refused', 'bounced', 'deferred']

export const isGreylisted = ({ outcome, detail }: Test, target: MonitorTarget): boolean =>
  deferralOf({ ...detail, outcome }, detail.server_words ?? '', target)?.maybe_greylisted === true

/** A mailbox check names a port when its IMAP or POP3 session fails. */
const isAboutMessage = ({ stage, port, direction }: ResultDetail): boolean =>
  stage !== 'auth' && (port === undefined || direction === 'outgoing')

export const isRejected = (test: Test, target: MonitorTarget): boolean =>
  rejectingOutcomes.includes(test.outcome) && isAboutMessage(test.detail) && !isGreylisted(test, target)

/** A missing domain is noticed only after a while. */
const unnoticedMs = 15 * minuteMs

/** Servers rightly reject a sender whose domain does not exist. */
export const mayBeOwnFault = ({ sent_ms, outcome }: OfferedMessage, probe: ImpairmentHistory): boolean =>
  !isPass(outcome) &&
  impairedSpans(probe).some(
    ({ code, noticed_ms, until_ms }) =>
      code === 'return_domain_missing' &&
      sent_ms > noticed_ms - unnoticedMs &&
      sent_ms < (until_ms ?? sent_ms) + dnsCacheMs,
  )

/** Only then can the pattern have grown, so neither an outage nor a pending monitor causes a review. */
export const hasPassAfterRejection = ({ locations }: Evidence): boolean =>
  locations.some(({ tests }) => {
    const newestPass = tests.findIndex(({ outcome }) => isPass(outcome))
    const oldestRejection = tests.findLastIndex(
      ({ outcome, maybe_greylisted }) => rejectingOutcomes.includes(outcome) && !maybe_greylisted,
    )
    return newestPass >= 0 && oldestRejection > newestPass
  })

/** `known`: the facts of the open warning. Null if there is nothing to warn of, or not any more. */
export function findRejections(offered: OfferedMail, known: Rejections | null = null): Rejections | null {
  const all = decidedMessages(offered)
  const sinceMs = known?.since_ms ?? losingSinceMs(withoutRepeats(all))
  if (sinceMs === null) return null
  const messages = all.filter(({ sent_ms }) => sent_ms >= sinceMs)
  const counts = lossIn(messages, sinceMs, known)
  if (counts === null) return null
  if (hasStopped(messages, counts.lost / counts.sent)) return null
  const { dsn_words, server_words } = messages.findLast(isLost)?.detail ?? {}
  return { ...counts, response: dsn_words ?? server_words ?? known?.response ?? null }
}

const decidedMessages = ({ target, messages, excluded, settled_ms }: OfferedMail): (SentMessage & Test)[] =>
  messages
    .filter(({ sent_ms }) => sent_ms > settled_ms)
    .filter(
      (message) =>
        isPass(message.outcome) || (isRejected(message, target) && !isDuring(excluded, message.sent_ms)),
    )
    .map((message) => ({ ...message, status: isPass(message.outcome) ? 'arrived' : 'lost' }))

/**
 * Keeps a rejection only if the next message from its location has arrived. Between the passes of the others,
 * a location that is always rejected would look like many runs. Neither does the start of an outage count.
 */
function withoutRepeats(messages: readonly SentMessage[]): SentMessage[] {
  const byLocation = [...Map.groupBy(messages, ({ probe_id }) => probe_id).values()]
  const beforeArrival = new Set(
    byLocation.flatMap((its) => its.filter((_, index) => its[index + 1]?.status === 'arrived')),
  )
  return messages.filter((message) => !isLost(message) || beforeArrival.has(message))
}
