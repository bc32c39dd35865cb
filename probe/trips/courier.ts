/** One attempt at the test of any kind: a mail that is sent, or a service that is checked. */
import { type CheckerOptions, type CheckOutcome, createChecker } from '../checks/checker.ts'
import { createMailboxes, type LookOutcome, type MailboxesOptions } from '../checks/mailbox.ts'
import type { Instant, SendingOutcome } from './round-trip-state.ts'
import { createMailer, type MailerOptions } from './send-mail.ts'
import { isMailboxOrder, isMailOrder, type MailboxOrder, type TripOrder } from './trip-order.ts'

export type AttemptOutcome = SendingOutcome | CheckOutcome

export type Courier = {
  /** Never rejects. Ends after `budgetMs`, or soon after `signal` is aborted. */
  send(
    order: TripOrder,
    startedAt: Instant,
    how: { budgetMs: number; signal: AbortSignal },
  ): PromiseLike<AttemptOutcome>
  /**
   * Looks for the mail of a test in its mailbox until it is there; undefined: it was not there in time. Never
   * rejects, and ends as `send` does.
   */
  look(
    order: MailboxOrder,
    how: { budgetMs: number; signal: AbortSignal; startedAt: Instant },
  ): PromiseLike<LookOutcome | undefined>
}

export function createCourier(options: MailerOptions & CheckerOptions & MailboxesOptions): Courier {
  const [mailer, checker] = [createMailer(options), createChecker(options)]
  const mailboxes = createMailboxes({ ...options, mailer, checker })
  return {
    send(order, startedAt, how) {
      if (!isMailOrder(order))
        return checker.check(order.plan, { ...how, startedAt, forced: order.forcesLogin === true })
      return (isMailboxOrder(order) ? mailboxes : mailer).send(order, startedAt, how)
    },
    look: mailboxes.look,
  }
}
