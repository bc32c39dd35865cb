/**
 * Decides whether a forward's failure may be that of the forward mailbox. Its control messages then decide
 * (probe/forwards/control-messages.ts). Pure.
 */
import { forwardMailboxStage } from '../../common/outcomes.ts'
import { controlGapMs, controlTimeoutMs } from '../forwards/control-messages.ts'
import type { Ending, RoundTrip } from './round-trip-state.ts'

/** A failure at the customer's MX happens before the message could have been forwarded. */
export const dependsOnMailbox = ({ course }: RoundTrip, { outcome, detail }: Ending): boolean =>
  course.forwarded === true &&
  (['timeout', 'bounced', 'slow'].includes(outcome) ||
    (outcome === 'blocked' && detail.dsn_words !== undefined))

/** A bounce or a delay notification does not show an outage of the customer (forwards/mailbox-bounce.ts). */
export const mayBeRefusedByMailbox = ({ detail }: Ending): boolean => detail.stage === forwardMailboxStage

export const mailboxHoldEndOf = (held: Ending): number =>
  held.finishedAt.monotonicMs + controlGapMs + controlTimeoutMs + 1000

/** Unless control messages show that the mailbox has `worked`, a bounce says nothing about the customer. */
export function blamedOnMailbox(ending: Ending, worked: boolean): Ending {
  const { short_timeout_s: _, server_words: __, reason_code, ...rest } = ending.detail
  const keepsCode = reason_code === 'mailbox_refused' || (reason_code !== undefined && worked)
  const detail = keepsCode ? { ...rest, reason_code } : rest
  const reason = mayBeRefusedByMailbox(ending)
    ? 'The message was forwarded, but a server did not take it.'
    : 'The message did not come back in time, but the forward mailbox is not known to have worked.'
  return {
    ...ending,
    outcome: 'not_run',
    hard: false,
    detail: { ...detail, stage: forwardMailboxStage, reason },
  }
}
