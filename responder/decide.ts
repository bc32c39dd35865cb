/**
 * Decides whether to reply to a message:
 *
 *   loop guard → tokens → signatures → recipient → return domain → budget → first timestamp → reply
 *
 * A message that is not authentic never gets a reply. An authentic one does, regardless of this machine's
 * clock. `decisionSteps` yields the input of each check, and `decide` runs it to completion.
 */
import { isMailscoutError, type MailscoutError } from '../common/errors.ts'
import { isEnvelopeSender } from '../common/mail/envelope-sender.ts'
import { isRecipient } from '../common/mail/headers.ts'
import { answerable, type LoopReason } from '../common/mail/loop-guard.ts'
import {
  findTokens,
  headerValue,
  headerValues,
  type Message,
  readMessage,
  texts,
} from '../common/mail/message.ts'
import { buildReturnedMail, type ReturnedMail, replyMessageId } from '../common/mail/returned-mail.ts'
import { findStamp } from '../common/mail/stamp.ts'
import {
  returnDomainPinned,
  type TimedToken,
  timeliness,
  type VerifiedToken,
  verifyToken,
} from '../common/mail/token.ts'
import { type ResponderConfig, repliesPerHourDefault } from './config.ts'
import { findTestAddress } from './test-addresses.ts'

/** The envelope of the message, as far as it is known. */
export type Delivery = { sender?: string; recipients: readonly string[] }

/** State kept between messages. If it cannot be stored, every message counts as the first. */
export type Memory = {
  /** Returns the timestamp of the first copy of this test. Stores `stampMs` if there is none yet. */
  firstStamp(tid: string, stampMs: number): number
  /**
   * Counts a reply against this budget, and returns the hour's total including this one. The budget's name
   * may be used as a file name. Counting may stop once the total is above `limit`.
   */
  countAnswer(budget: string, nowMs: number, limit: number): number
}

export type IgnoreReason =
  LoopReason | 'no_token' | 'not_genuine' | 'other_recipient' | 'return_domain_not_pinned' | 'over_budget'

export type Decision =
  | { action: 'ignore'; reason: IgnoreReason; detail?: string; tid?: string }
  | {
      action: 'answer'
      mail: string
      to: string
      /** The envelope sender; the empty string is the null sender. */
      from: string
      /** The test address, in lower case. */
      recipient: string
      tid: string
      probeId: string
      repeated: boolean
      clockSuspect: boolean
    }

/** A check and its input, yielded before it runs. If another step or a reply follows, it has passed. */
export type DecisionStep =
  | { check: 'loop'; sender: string | undefined; hops: number }
  | { check: 'envelope_sender'; sender: string; own: string }
  | { check: 'token'; found: number }
  | { check: 'signature' }
  | { check: 'own_stamp'; verified: VerifiedToken }
  | { check: 'recipient'; named: readonly string[] }
  | { check: 'return_domain'; returnAddress: string }
  | { check: 'budget' }

/** Replies to one probe for one tested address, so that monitors do not use up each other's budget. */
export const answersPerHourMax = 600
/** Of those that a message names. A test message has one recipient, so this only bounds a hostile one. */
const recipientsMax = 50
/** Headers in which delivery agents record the recipient. The sender's own To and Cc come last. */
const recipientHeaders = ['delivered-to', 'x-original-to', 'envelope-to', 'x-envelope-to', 'to', 'cc']

export type DecisionInput = {
  raw: Uint8Array
  delivery: Delivery
  /** When the message reached this machine, in milliseconds since the epoch. */
  receivedAtMs: number
  /** When a mailbox agent read it. */
  readAtMs?: number
  /** A new id for the reply's Message-ID. */
  answerId: string
  config: Omit<ResponderConfig, 'submission' | 'stateDir' | 'dns'>
  memory: Memory
  version: string
}

export function decide(input: DecisionInput): Decision {
  const steps = decisionSteps(input)
  let step = steps.next()
  while (!step.done) step = steps.next()
  return step.value
}

export function* decisionSteps(input: DecisionInput): Generator<DecisionStep, Decision, void> {
  const { delivery, receivedAtMs, config, memory } = input
  const message = readMessage(input.raw)
  const sender = delivery.sender ?? headerValue(message, 'return-path')
  yield { check: 'loop', sender, hops: headerValues(message, 'received').length }
  const guard = answerable(message, delivery)
  if (!guard.answer) return { action: 'ignore', reason: guard.reason }
  const { envelopeFrom = '' } = config
  if (envelopeFrom !== '') {
    yield { check: 'envelope_sender', sender: sender ?? '', own: envelopeFrom }
    if (isEnvelopeSender(sender ?? '', envelopeFrom)) return { action: 'ignore', reason: 'own_answer' }
  }

  const candidates = findTokens(message)
  yield { check: 'token', found: candidates.length }
  if (candidates.length === 0) return { action: 'ignore', reason: 'no_token' }
  yield { check: 'signature' }
  const verified = firstGenuine(candidates, config.rootKeysX)
  if ('refusal' in verified) return { action: 'ignore', reason: 'not_genuine', detail: verified.refusal.code }

  const { token, certificate } = verified
  const { tid } = token
  yield { check: 'own_stamp', verified }
  // A gateway may have dropped the headers that mark our own reply, but its timestamp is still in the body.
  if (findStamp(message, texts(message), tid) !== undefined)
    return { action: 'ignore', reason: 'own_answer', tid }
  const named = recipientsNamed(message, delivery)
  yield { check: 'recipient', named }
  const recipient = findTestAddress(token.rcpt, named, config)
  if (recipient === undefined) return { action: 'ignore', reason: 'other_recipient', tid }
  yield { check: 'return_domain', returnAddress: token.ret }
  if (!returnDomainPinned(token.ret, config.returnDomains))
    return { action: 'ignore', reason: 'return_domain_not_pinned', tid }
  yield { check: 'budget' }
  const stamping = stampFor(verified, receivedAtMs, memory, config.repliesPerHour)
  if (stamping === undefined) return { action: 'ignore', reason: 'over_budget', tid }

  const from = config.from ?? recipient
  const mail = buildReturnedMail({
    verified,
    originalSubject: headerValue(message, 'subject') ?? '',
    receivedLines: headerValues(message, 'received'),
    ...stamping,
    readMs: input.readAtMs,
    responderVersion: input.version,
    from,
    messageId: replyMessageId(tid, input.answerId, from),
    dateMs: input.readAtMs ?? receivedAtMs,
  })
  const { firstStampMs, clockSuspect } = stamping
  const repeated = firstStampMs !== undefined
  return {
    action: 'answer',
    mail,
    to: token.ret,
    from: envelopeFrom,
    recipient: recipient.toLowerCase(),
    tid,
    probeId: certificate.sub,
    repeated,
    clockSuspect,
  }
}

/** The timestamps for an authentic message. `firstStampMs` is set if an earlier copy has had a reply. */
export type Stamping = Pick<ReturnedMail, 'stampMs' | 'firstStampMs' | 'clockSuspect'>
/** The parts of a verified token that `stampFor` needs. */
export type Genuine = TimedToken & {
  certificate: Pick<VerifiedToken['certificate'], 'sub'>
  token: Pick<VerifiedToken['token'], 'tid' | 'rcpt'>
}

/**
 * Checks the budget, the first timestamp and the token's validity period. Returns undefined if the probe has
 * used up its budget, but never because of a clock.
 */
export function stampFor(
  genuine: Genuine,
  receivedAtMs: number,
  memory: Memory,
  repliesPerHour = repliesPerHourDefault,
): Stamping | undefined {
  const { certificate, token } = genuine
  const isUsedUp = (budget: string, limit: number) => memory.countAnswer(budget, receivedAtMs, limit) > limit
  // Check the probe's total first. Once that is used up, further addresses create no new counters.
  if (isUsedUp(certificate.sub, repliesPerHour)) return undefined
  if (isUsedUp(`${certificate.sub}.${token.rcpt}`, answersPerHourMax)) return undefined
  const firstMs = memory.firstStamp(token.tid, receivedAtMs)
  return {
    stampMs: receivedAtMs,
    ...(firstMs === receivedAtMs ? {} : { firstStampMs: firstMs }),
    clockSuspect: timeliness(genuine, receivedAtMs) !== 'timely',
  }
}

/** The first candidate that verifies, or why the last did not. */
export function firstGenuine(
  candidates: readonly string[],
  rootKeysX: readonly string[],
): VerifiedToken | { refusal: MailscoutError } {
  let refusal: MailscoutError | undefined
  for (const candidate of candidates) {
    try {
      return verifyToken(candidate, rootKeysX)
    } catch (error) {
      if (!isMailscoutError(error)) throw error
      refusal = error
    }
  }
  if (refusal === undefined) throw new RangeError('firstGenuine needs a candidate')
  return { refusal }
}

function recipientsNamed(message: Message, delivery: Delivery): string[] {
  const named = [...delivery.recipients, ...recipientHeaders.flatMap((name) => addressesIn(message, name))]
  return named.filter(isRecipient).slice(0, recipientsMax)
}

const addressesIn = (message: Message, name: string): string[] =>
  headerValues(message, name).flatMap(
    (value) =>
      value.slice(0, 4000).match(/[^\s<>,;:"()]{1,64}@(?:\[[^\s<>[\]]{1,50}\]|[^\s<>,;:"()]{1,255})/g) ?? [],
  )
