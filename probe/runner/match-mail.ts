/**
 * Matches an incoming message to its test and converts it to an event. Only a verified token of our own, or
 * the ENVID of a bounce, identifies a test. A message is `recorded` only once its effect is in the journal or
 * the spool.
 */

import { lateMailMsMax, timeMsMax } from '../../common/limits.ts'
import type { Logger } from '../../common/log.ts'
import { type InboundMail, readReturnedMail } from '../../common/mail/inbound-mail.ts'
import { forwardMailboxStage } from '../../common/outcomes.ts'
import { instantNow, type Runtime } from '../../common/runtime.ts'
import { hopsOf } from '../deliverability/hops.ts'
import { aliasTargetIn, blameFor } from '../forwards/mailbox-bounce.ts'
import type { MailboxServers } from '../forwards/mailbox-servers.ts'
import type { OnMail, ReturnedMail } from '../inbox/inbox.ts'
import type { Spool } from '../link/spool.ts'
import type { Store } from '../store.ts'
import { bounceDetail } from './bounce-detail.ts'
import type { Journal, PastTest } from './journal.ts'
import type { LateCopies } from './late-copies.ts'
import { isOwnRecipient } from './own-recipient.ts'
import { isAboutProbe, namesProbe } from './refusal.ts'
import { rttMs } from './round-trip-end.ts'
import type { ReceivedReply, RoundTrip, TestEvent } from './round-trip-state.ts'
import type { RunningTests } from './running-tests.ts'
import { isMailOrder, type MonitorOrder, type RunningTest, targetOf } from './test-order.ts'
import { lateReturnOf } from './test-result.ts'
import { uncountedKindOf } from './uncounted.ts'

/** How a message was classified, for the counters. */
export const mailOutcomes = [
  'returned',
  'echo',
  'bounce',
  'delayed',
  'late',
  'duplicate',
  'auto_reply',
  'unknown_test',
  'peer',
  'foreign',
] as const
export type MailOutcome = (typeof mailOutcomes)[number]

/** When and how a message arrived. */
type Arrived = Pick<ReturnedMail, 'receivedAtWallMs' | 'receivedAtMonotonicMs' | 'via' | 'filedAsJunk'>

export type Arrival =
  /** `recipient`: the one that a bounce names. */
  | { tid: string; event: TestEvent; recipient?: string }
  | { tid: string | undefined; outcome: 'auto_reply' | 'foreign' }

/** Classifies a message and extracts its test id. Pure. */
export function readArrival(
  mail: ReturnedMail,
  trusted: { rootX: string; probeX: string },
  awaitsForward = (_tid: string) => false,
): Arrival {
  const keys = { rootKeysX: [trusted.rootX], probeX: trusted.probeX }
  const inbound = readReturnedMail(mail.raw, keys, awaitsForward)
  switch (inbound.kind) {
    case 'returned':
      return { tid: inbound.token.tid, event: { kind: 'returned', back: timestampedReply(mail, inbound) } }
    case 'echo': {
      const { tid } = inbound.token
      // A forward fails SPF and may break DKIM, so its filing says nothing about the customer's own mail.
      const { filedAsJunk: _, ...unfiled } = mail
      const back = { ...arrivalOf(awaitsForward(tid) ? unfiled : mail), stampAtMs: null }
      return { tid, event: { kind: 'echo', back } }
    }
    case 'bounce':
    case 'delayed': {
      if (inbound.tid === undefined) return { tid: undefined, outcome: 'foreign' }
      const detail = bounceDetail(inbound)
      const recipient = inbound.finalRecipient?.slice(0, 320)
      const about = { tid: inbound.tid, ...(recipient && { recipient }) }
      if (inbound.kind === 'delayed') return { ...about, event: { kind: 'delayed', detail } }
      const blocked = isAboutProbe(detail.dsn_status, detail.dsn_words ?? '')
      if (blocked && !namesProbe(detail.dsn_status, detail.dsn_words ?? ''))
        detail.reason_code ??= 'names_no_sender'
      return { ...about, event: { kind: 'bounce', blocked, detail } }
    }
    case 'auto_reply':
      return { tid: inbound.tid, outcome: 'auto_reply' }
    case 'foreign':
      return { tid: undefined, outcome: 'foreign' }
  }
}

export type MatcherOptions = {
  runtime: Runtime
  store: Store
  journal: Journal
  spool: Pick<Spool, 'put'>
  tests: Pick<RunningTests, 'underWay' | 'take'>
  lateCopies: LateCopies
  trusted: { rootX: string; probeX: string }
  /** Where forwards go with `accept_echo`. */
  returnAddress?: () => string
  /** Undefined if there is none. Never rejects. */
  forwardMailbox?: () => Promise<MailboxServers | undefined>
  /** Gets the messages that belong to no test, and returns whether it was one from a peer. */
  takeFromPeer?: (raw: Buffer) => boolean
  onOutcome: (outcome: MailOutcome) => void
  onRecord: () => void
  /** Called once a message from the customer's server has been recorded for this test. Must not throw. */
  onReply?: ((order: MonitorOrder, mail: ReturnedMail) => void) | undefined
  logger: Logger
}

/** Creates the inbox's message handler, which rejects if recording fails so that the inbox retries. */
export function createMatcher(options: MatcherOptions): OnMail {
  const { journal, tests, trusted, onOutcome, logger } = options
  const awaitsForward = (tid: string): boolean =>
    tests.underWay(tid)?.state.course.forwarded ?? options.lateCopies.awaitsForward(tid)
  return async (mail) => {
    const arrival = readArrival(mail, trusted, awaitsForward)
    if (arrival.tid === undefined && options.takeFromPeer?.(mail.raw)) {
      onOutcome('peer')
      return 'recorded'
    }
    if ('outcome' in arrival) {
      onOutcome(arrival.outcome)
      if (arrival.tid === undefined) return 'not_ours'
      tests.take(arrival.tid, { kind: 'uncounted', what: uncountedKindOf(mail.raw) })
      return 'recorded'
    }
    const { tid, event, recipient } = arrival
    // First, because the test may end during the look-up.
    const blamed =
      isReport(event) && awaitsForward(tid) ? await ofForward(event, recipient, mail, options) : undefined
    const test = tests.underWay(tid)
    if (test !== undefined) {
      const { order, state } = test
      const isReply = order.kind === 'test' && isFromCustomer(state, event)
      tests.take(
        tid,
        isReply
          ? withHops(event, mail, { order, state })
          : (ofOutgoing(event, state) ??
              blamed ??
              ofEcho(event, recipient, mail, state, options) ??
              withRecipient(event, recipient, test)),
      )
      onOutcome(event.kind as MailOutcome)
      if (isReply) options.onReply?.(order, mail)
      return 'recorded'
    }
    const past = journal.past(tid)
    if (past === undefined) {
      logger.info({ test: tid, mail: event.kind }, 'received a message for an unknown test')
      onOutcome('unknown_test')
      return 'recorded'
    }
    const isAwaited =
      event.kind === 'returned' || (event.kind === 'echo' && options.lateCopies.arrived(tid, 'inbox'))
    onOutcome(isAwaited ? noteLate(options, past, event.back) : 'duplicate')
    return 'recorded'
  }
}

/** Undefined for other tests. The probe is the only recipient, and a receiver can block only the sender. */
function ofOutgoing(event: TestEvent, { course }: RoundTrip): TestEvent | undefined {
  if (!course.outgoing) return undefined
  return event.kind === 'bounce' ? { ...event, blocked: false } : event
}

type ReportEvent = Extract<TestEvent, { kind: 'bounce' | 'delayed' }>

const isReport = (event: TestEvent): event is ReportEvent =>
  event.kind === 'bounce' || event.kind === 'delayed'

/** Undefined unless the report is about the copy for the forward mailbox. */
async function ofForward(
  event: ReportEvent,
  recipient: string | undefined,
  { raw }: ReturnedMail,
  { forwardMailbox }: MatcherOptions,
): Promise<TestEvent | undefined> {
  const mailbox = await forwardMailbox?.()
  const reason_code = mailbox && blameFor({ raw, recipient, detail: event.detail }, mailbox)
  if (reason_code === undefined) return undefined
  const detail = {
    ...event.detail,
    reason_code,
    ...(reason_code !== 'forward_not_sent' && { stage: forwardMailboxStage }),
  }
  return event.kind === 'bounce' ? { ...event, blocked: false, detail } : { ...event, detail }
}

/** Undefined unless the event is a report about the copy for the return address. */
function ofEcho(
  event: TestEvent,
  recipient: string | undefined,
  { raw }: ReturnedMail,
  { course }: RoundTrip,
  { returnAddress }: MatcherOptions,
): TestEvent | undefined {
  if (!isReport(event) || !course.acceptEcho || course.forwarded) return undefined
  const failed = aliasTargetIn(raw) ?? recipient
  if (failed === undefined || failed.toLowerCase() !== returnAddress?.().toLowerCase()) return undefined
  return { ...event, detail: { ...event.detail, reason_code: 'forward_not_sent' } }
}

/** Only another recipient than the tested one is added. */
function withRecipient(
  event: TestEvent,
  recipient: string | undefined,
  { order, state }: RunningTest,
): TestEvent {
  if (event.kind !== 'bounce' || recipient === undefined || !isMailOrder(order)) return event
  const tested = { address: targetOf(order).address, inMailbox: state.course.inMailbox === true }
  return isOwnRecipient({ recipient, response: event.detail.dsn_words }, tested)
    ? event
    : { ...event, detail: { ...event.detail, dsn_recipient: recipient } }
}

type ReplyEvent = Extract<TestEvent, { back: ReceivedReply }>

/** An outgoing message arrives as an echo. Any other echo is our message, forwarded. */
const isFromCustomer = ({ course }: RoundTrip, event: TestEvent): event is ReplyEvent =>
  event.kind === (course.bothWays || course.outgoing ? 'echo' : 'returned')

/** Adds hops only to requested or slow tests, because they would double the size of every result. */
function withHops(
  event: ReplyEvent,
  mail: ReturnedMail,
  test: RunningTest & { order: MonitorOrder },
): ReplyEvent {
  const { order, state } = test
  const { back } = event
  if (!order.requested && rttMs(state, back) < state.course.slowMs) return event
  const hops = hopsOf(mail)
  return hops.length === 0 ? event : { ...event, back: { ...back, detail: { ...back.detail, hops } } }
}

/** For the message of an earlier test, found in a customer's mailbox. It arrived by now at the latest. */
export function noteFoundLate(options: MatcherOptions, testId: string): void {
  const past = options.journal.past(testId)
  if (past === undefined || !options.lateCopies.arrived(testId, 'mailbox')) return
  noteLate(options, past, { at: instantNow(options.runtime), stampAtMs: null, detail: {} })
}

/** Reports a test's first late reply separately from its result. Anything else is a duplicate. */
function noteLate(options: MatcherOptions, past: PastTest, { at, stampAtMs }: ReceivedReply): MailOutcome {
  const { runtime, store, journal, spool, onRecord } = options
  if (past.returned) return 'duplicate'
  const sameBoot = past.bootId === runtime.bootId
  const rttMs = sameBoot ? at.monotonicMs - past.startedAt.monotonicMs : at.wallMs - past.startedAt.wallMs
  const { id, monitorId } = past
  store.transaction(() => {
    journal.markReturned(id)
    if (monitorId === null || rttMs > lateMailMsMax) return
    spool.put({
      kind: 'late',
      id,
      body: lateReturnOf({ id, monitorId }, { returnedAtMs: at.wallMs, rttMs, stampAtMs }),
    })
  })
  onRecord()
  return 'late'
}

/** Describes a reply that carries a responder's timestamp. */
export function timestampedReply(
  mail: Arrived,
  inbound: Pick<
    Extract<InboundMail, { kind: 'returned' }>,
    'stampMs' | 'firstStampMs' | 'mailboxWaitMs' | 'clockSuspect' | 'responderVersion'
  >,
): ReceivedReply {
  const { at, detail } = arrivalOf(mail)
  const { stampMs, firstStampMs, mailboxWaitMs, clockSuspect, responderVersion } = inbound
  return {
    at,
    // After a repeated delivery the first timestamp counts, because the delay occurred after the responder.
    stampAtMs: validTimestamp(firstStampMs ?? stampMs),
    detail: {
      ...detail,
      ...(validTimestamp(firstStampMs ?? null) === null ? {} : { first_stamp_at: firstStampMs }),
      ...(mailboxWaitMs === undefined ? {} : { mailbox_wait_ms: mailboxWaitMs }),
      ...(clockSuspect ? { clock_suspect: true } : {}),
      responder_version: responderVersion.slice(0, 40),
    },
  }
}

const arrivalOf = ({
  receivedAtWallMs,
  receivedAtMonotonicMs,
  via,
  filedAsJunk,
}: Arrived): Pick<ReceivedReply, 'at' | 'detail'> => ({
  at: { wallMs: receivedAtWallMs, monotonicMs: receivedAtMonotonicMs },
  detail: { via, ...(filedAsJunk ? { filed_as_junk: true } : {}) },
})

const validTimestamp = (stampMs: number | null): number | null =>
  stampMs !== null && Number.isInteger(stampMs) && stampMs >= 0 && stampMs <= timeMsMax ? stampMs : null
