/** Where a failed test may have stopped, by its own result alone. */
import type { Outcome, ResultDetail } from '../../../common/wire/results.ts'
import { type FailureStage, responderName, rowOf } from './failure-table.ts'
import { isDelivery, type PathStep, readingStep, stepsOf, type Tested } from './steps.ts'

export type Failure = {
  outcome: Outcome
  place: FailureStage | null
  detail: Pick<ResultDetail, 'direction' | 'port' | 'relay' | 'dsn_words' | 'dsn_status'>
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
  if (monitor.kind === 'mailbox' && detail.port !== undefined)
    return positionAt(monitor, failure, [readingStep(monitor)])
  return positionAt(monitor, failure, deliverySuspects(failure))
}

/** The position of a message that stopped at one of `candidates`, and passed what lies before them. */
export function positionAt(monitor: Tested, { detail }: Failure, candidates: readonly PathStep[]): Position {
  const own = stepsOf(monitor, detail.relay !== undefined)
  const known = candidates.filter((step) => own.includes(step))
  const suspects = known.length > 0 ? known : own.slice(-1)
  const [first] = suspects
  const passed = first !== undefined && isDelivery(first) ? own.slice(0, own.indexOf(first)) : []
  if (detail.direction === 'both') return { direction: 'both', suspects: [...suspects, 'submission'], passed }
  return { direction: detail.direction ?? directionOf(suspects), suspects, passed }
}

function directionOf(suspects: readonly PathStep[]): Direction | null {
  if (suspects.every((step) => step === 'reply' || step === 'submission')) return 'outgoing'
  return suspects.every((step) => isDelivery(step) && step !== 'reply') ? 'incoming' : null
}

/** RFC 3463: an unknown recipient, or the state of its mailbox. */
const mailboxStatus = /^[45]\.(1\.1|2\.[012])$/

/** The steps of the failure's row, unless a bounce names one. */
function deliverySuspects({ outcome, place, detail }: Failure): readonly PathStep[] {
  const { cause, steps = [], relayedSteps = steps } = rowOf(place, { outcome, detail }) ?? {}
  if (cause === 'responder_failed') return responderName.test(detail.dsn_words ?? '') ? ['responder'] : steps
  if (detail.relay !== undefined) return relayedSteps
  const isFromBounce = cause === 'bounced' || cause === 'bounced_after_delay' || cause === 'delayed'
  return isFromBounce && mailboxStatus.test(detail.dsn_status ?? '') ? ['mailbox'] : steps
}
