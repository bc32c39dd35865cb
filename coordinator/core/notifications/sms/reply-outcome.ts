/** Decides which of our messages a reply acknowledges, and whether it gets an answer. */
import type { NotificationKind, ReplyAnswerAlert } from '../alert.ts'
import { lettersOf, meantCodeOf, type Reading, type ReplyOutcome, type Settled } from './reply.ts'

/** A message that the sender of a reply may have got. */
export type Received = {
  id: string
  kind: NotificationKind
  text: string
  /** The one that it shows. */
  code: string | null
  /** The codes in the reply that belong to incidents in this message. */
  listed_codes: string[]
  /** To the number itself, rather than to another destination of the same person. */
  is_to_number: boolean
  is_operator: boolean
  /** Otherwise it is being sent, or an attempt had no clear outcome. */
  is_accepted: boolean
  /** A receipt says that it did not arrive. */
  is_lost: boolean
  /** Set if it is our answer to an earlier reply. */
  answer: ReplyAnswerAlert | null
}

/** `open`: the incidents, fault or drill that an answer would acknowledge. If none, `settled` says why. */
export type Standing = { open: { key: string }[]; settled: Settled }

/** `messages` is newest first. `isTestNewer`: a test SMS has followed them. */
export function addressedBy<M extends Received>(
  reading: Reading,
  messages: readonly M[],
  isTestNewer = false,
): M[] {
  if (reading.kind === 'codes')
    return [...new Set(acceptedCodes(reading, messages).flatMap((code) => withCode(code, messages)))]
  const own = messages.filter(({ is_to_number, is_lost }) => is_to_number && !is_lost)
  if (reading.kind === 'reaction')
    return own.filter(({ text, is_accepted }) => is_accepted && lettersOf(text).startsWith(reading.quote))
  if (isTestNewer || (reading.kind !== 'ack' && reading.kind !== 'ok')) return []
  // "OK" may be said to any answer. "ACK" is another try, unless the answer has named further alerts.
  const isSkipped = ({ answer }: M) =>
    reading.kind === 'ack' && answer !== null && (isRefusal(answer) || answer.waiting_count === 0)
  const last = own.find((message) => !isSkipped(message))
  // Only a code shows that a doubtful message has arrived.
  return last?.is_accepted ? [last] : []
}

const isRefusal = ({ outcome }: ReplyAnswerAlert): boolean => outcome !== 'acknowledged'

function acceptedCodes(
  { codes, certain }: Reading & { kind: 'codes' },
  messages: readonly Received[],
): string[] {
  if (codes.every((code) => withCode(code, messages).length > 0)) return codes
  return certain === null ? [] : [certain]
}

const withCode = <M extends Received>(code: string, messages: readonly M[]): M[] =>
  messages.filter((one) => one.answer === null && (one.code === code || one.listed_codes.includes(code)))

type Known = Received & Standing

const isOpen = ({ open }: Standing): boolean => open.length > 0

/** Of the messages with a code, those that its sender has most likely read. */
function likeliestWith<M extends Known>(code: string, messages: readonly M[]): M[] {
  const preferences: ((message: M) => boolean)[] = [
    (message) => isOpen(message) || message.settled !== 'nothing_open',
    ({ is_lost }) => !is_lost,
    ({ is_accepted }) => is_accepted,
    (message) => message.code === code,
  ]
  const [asContact = [], asOperator = []] = [false, true].map((side) =>
    preferences.reduce(
      (left, isPreferred) => (left.some(isPreferred) ? left.filter(isPreferred) : left),
      withCode(code, messages).filter(({ is_operator }) => is_operator === side),
    ),
  )
  // An operator who is also a contact answers as the contact first.
  return asContact.length === 0 || (!asContact.some(isOpen) && asOperator.some(isOpen))
    ? asOperator
    : asContact
}

/**
 * The messages to acknowledge, or why there are none. `addressed` is from `addressedBy`, and `waiting` has
 * the number's messages about which something is open.
 */
export function decideReply<M extends Known>(
  reading: Reading,
  addressed: readonly M[],
  waiting: readonly M[],
): readonly M[] | ReplyOutcome {
  const [first] = addressed
  switch (reading.kind) {
    case 'opt_out':
    case 'opt_in':
      return reading.kind
    case 'other':
      return 'not_understood'
    case 'codes':
      if (first === undefined) return meantCodeOf(reading) === null ? 'not_understood' : 'unknown_code'
      return [...new Set(acceptedCodes(reading, addressed).flatMap((code) => likeliestWith(code, addressed)))]
    case 'reaction': {
      const codes = new Set(addressed.filter(isOpen).map(({ code }) => code))
      return first === undefined ? 'not_understood' : codes.size > 1 ? 'which_alert' : addressed
    }
    default:
      if (first?.settled === 'in_dashboard') return 'in_dashboard'
      if (waiting.length === 0) return first === undefined ? 'nothing_open' : addressed
      // The same incident may have been sent to the number twice: for its customer, and for the team.
      return beyond(addressed, waiting).length === 0
        ? [...new Set([...addressed, ...waiting])]
        : 'which_alert'
  }
}

/** The messages that have something open beyond `covered`, and beyond the newer ones among them. */
export function beyond<M extends Standing>(covered: readonly Standing[], messages: readonly M[]): M[] {
  const keys = new Set(covered.flatMap(({ open }) => open.map(({ key }) => key)))
  return messages.filter(({ open }) => {
    const isMore = open.some(({ key }) => !keys.has(key))
    for (const { key } of open) keys.add(key)
    return isMore
  })
}

/** Why answering these has changed nothing. One that was open has just been acknowledged by somebody else. */
export function settledOf(messages: readonly Standing[]): Settled {
  const reasons = messages.map(({ open, settled }) => (open.length > 0 ? 'already_acknowledged' : settled))
  return reasons.find((reason) => reason !== 'nothing_open') ?? 'nothing_open'
}

const refusalsMax = 3

/**
 * An acknowledgement happens only once, and the other answers are limited until the number gets a message
 * that is no answer. So an exchange with a machine ends. `messages` is newest first.
 */
export function isAnswerDue(answer: ReplyAnswerAlert, messages: readonly Received[]): boolean {
  if (!isRefusal(answer)) return true
  if (['opt_out', 'opt_in', 'not_alerted'].includes(answer.outcome)) return false
  const own = messages.filter(({ is_to_number }) => is_to_number)
  const count = own.findIndex((message) => message.answer === null)
  if (count < 0) return false
  // After "thanks", a refusal would read as if the acknowledgement had failed.
  const isSettled = own[0]?.answer?.outcome === 'acknowledged' && answer.waiting_count === 0
  if (isSettled && ['not_understood', 'nothing_open'].includes(answer.outcome)) return false
  const refusals = own
    .slice(0, count)
    .flatMap((one) => (one.answer && isRefusal(one.answer) ? one.answer : []))
  const isSame = ({ outcome, code }: ReplyAnswerAlert) => outcome === answer.outcome && code === answer.code
  return refusals.length < refusalsMax && !refusals.some(isSame)
}
