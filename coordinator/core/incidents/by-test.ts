/** Where a failed test may have stopped, by its own result alone. */

import { arrivalOf, setupOf } from '../../../common/monitor-types/kinds.ts'
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import { isCertain } from '../evaluation/greylisting.ts'
import { type FailureStage, responderName, rowOf } from './failure-table.ts'
import { stepOfAnswer } from './mx-answer.ts'
import { between, isDelivery, type PathStep, readingStep, stepsOf, type Tested } from './steps.ts'

export type Failure = {
  outcome: Outcome
  place: FailureStage | null
  detail: ResultDetail
}

export type Direction = 'incoming' | 'outgoing' | 'both'

/**
 * `suspects`: one step if it is known, several if the evidence cannot tell them apart, and none if the probe
 * was at fault. `passed`: the steps that this message is known to have passed.
 */
export type Position = { direction: Direction | null; suspects: PathStep[]; passed: PathStep[] }

export function positionByTest(monitor: Tested, failure: Failure): Position {
  const { place, detail } = failure
  if (place === 'our_side') return { direction: null, suspects: [], passed: [] }
  if (detail.direction === 'outgoing') return positionAt(monitor, failure, ['submission'])
  // A mailbox test names a port only if it could not read the mailbox.
  if (arrivalOf(monitor.kind) === 'mailbox' && detail.port !== undefined)
    return positionAt(monitor, failure, [readingStep(monitor)])
  const position = positionAt(monitor, failure, deliverySuspects(failure))
  if (detail.preferred_mx === undefined) return position
  // A backup usually waits for the preferred MX, but some domains have one that is meant to refuse.
  const first = stepOfAnswer(detail.preferred_mx)
  const suspects: PathStep[] = [first, ...position.suspects.filter((step) => step !== first)]
  return { ...position, suspects, passed: positionAt(monitor, failure, [first]).passed }
}

/** `position`, narrowed by what the MX said when the probe asked it about a relayed message. */
export function withAnswerOfMx(monitor: Tested, failure: Failure, position: Position): Position {
  const { mx_answer, mx_accepts } = failure.detail
  if (!position.suspects.includes('mx') || (mx_answer === undefined && !mx_accepts)) return position
  if (mx_answer !== undefined && isCertain(mx_answer))
    return positionAt(monitor, failure, [stepOfAnswer(mx_answer)])
  // The MX was found. The relay may still have kept or dropped the message.
  return { ...position, suspects: position.suspects.filter((step) => step !== 'dns'), passed: ['dns'] }
}

/** The position of a message that stopped at one of `candidates`, and passed what lies before them. */
export function positionAt(monitor: Tested, { detail }: Failure, candidates: readonly PathStep[]): Position {
  const tested = stepsOf(monitor, detail.relay !== undefined)
  const isForward = setupOf(monitor.kind) === 'forward'
  // A forward's failure can show what its pass cannot: that there is a mailbox, and that it is at fault.
  const own = isForward && candidates.join() === 'mailbox' ? tested.with(-1, 'mailbox') : tested
  const named = isForward
    ? candidates.map((step) => (step === 'responder' || step === 'reply' ? 'forward' : step))
    : candidates
  const known = [...new Set(named)].filter((step) => own.includes(step))
  const suspects = known.length > 0 ? known : own.slice(-1)
  const [first] = suspects
  const passed = first !== undefined && isDelivery(first) ? own.slice(0, own.indexOf(first)) : []
  if (detail.direction === 'both') return { direction: 'both', suspects: [...suspects, 'submission'], passed }
  return { direction: detail.direction ?? directionOf(suspects), suspects, passed }
}

const outgoingSteps: readonly PathStep[] = ['reply', 'forward', 'submission']

function directionOf(suspects: readonly PathStep[]): Direction | null {
  if (suspects.every((step) => outgoingSteps.includes(step))) return 'outgoing'
  return suspects.every((step) => isDelivery(step) && !outgoingSteps.includes(step)) ? 'incoming' : null
}

/** RFC 3463: an unknown recipient, or the state of its mailbox. */
const mailboxStatus = /^[45]\.(1\.1|2\.[012])$/

/** The steps of the failure's row, unless a bounce shows more. */
function deliverySuspects({ outcome, place, detail }: Failure): readonly PathStep[] {
  const { cause, steps = [], relayedSteps = steps } = rowOf(place, { outcome, detail }) ?? {}
  const { relay, dsn_words = '', dsn_status = '', dsn_host } = detail
  if (cause === 'responder_failed') return responderName.test(dsn_words) ? ['responder'] : steps
  const isFromBounce = bounceCauses.includes(cause) && outcome !== 'refused'
  if (!isFromBounce) return relay === undefined ? steps : relayedSteps
  const isAboutMailbox = cause === 'unknown_address' || mailboxStatus.test(dsn_status)
  if (relay === undefined) return isAboutMailbox ? ['mailbox'] : steps
  // The relay quotes the MX. A bounce from behind the MX has no reply code, or that of the delivery agent.
  const isSmtpReply = /^[45]\d\d\b/.test(dsn_words)
  if (cause === 'unknown_address' && isSmtpReply && !deliveryAgentReply.test(dsn_words)) return ['mx']
  if (isAboutMailbox) return ['mailbox']
  return isSmtpReply && dsn_host !== undefined ? between('mx', 'responder') : relayedSteps
}

const bounceCauses: readonly unknown[] = ['unknown_address', 'bounced', 'bounced_after_delay', 'delayed']

/** Dovecot and Cyrus. */
const deliveryAgentReply = /User doesn't exist|Mailbox unknown\. /
