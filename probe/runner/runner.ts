/** Runs one attempt of any kind of test: sends a message or checks a service. */

import type { Runtime } from '../../common/runtime.ts'
import { type CheckerOptions, type CheckOutcome, createChecker } from '../checks/checker.ts'
import {
  createMailboxes,
  type LookOutcome,
  type MailboxesOptions,
  withCertificate,
} from '../checks/mailbox/check.ts'
import { createOutgoing, targetOfMailbox } from '../checks/outgoing.ts'
import { createRouteChecker } from '../checks/routes/check-route.ts'
import type { Instant, SendingOutcome } from './round-trip-state.ts'
import { createMailer, type MailerOptions } from './send-mail.ts'
import {
  isMailboxOrder,
  isMailOrder,
  isOutgoingOrder,
  type MailboxOrder,
  type TestOrder,
} from './test-order.ts'

export type AttemptOutcome = SendingOutcome | CheckOutcome

export type Runner = {
  /** Never rejects. Ends after `budgetMs`, or soon after `signal` is aborted. */
  send(
    order: TestOrder,
    startedAt: Instant,
    how: { budgetMs: number; signal: AbortSignal },
  ): PromiseLike<AttemptOutcome>
  /**
   * Polls the mailbox for the test's message, and sends the outgoing message if the monitor has one. Resolves
   * with undefined if the message did not arrive in time. Never rejects, and ends as `send` does.
   */
  look(
    order: MailboxOrder,
    how: { budgetMs: number; signal: AbortSignal; startedAt: Instant },
  ): PromiseLike<LookOutcome | undefined>
  /** Whether `look` has read all that it has seen arrive, in every folder where the message may be. */
  hasSearched?(order: MailboxOrder): boolean
}

export function createRunner(options: MailerOptions & CheckerOptions & MailboxesOptions): Runner {
  const mailer = createMailer(options)
  const checker = createChecker(options)
  const mailboxes = createMailboxes({ ...options, mailer, checker })
  const checkRoute = createRouteChecker(options)
  const submit = createOutgoing(options)
  return {
    send(order, startedAt, how) {
      if (isOutgoingOrder(order)) return submit(order, order.plan.target, { ...how, startedAt })
      if (isMailOrder(order)) return (isMailboxOrder(order) ? mailboxes : mailer).send(order, startedAt, how)
      if (order.kind === 'route') return checkRoute(order, how.signal)
      return checker.check(order.plan, { ...how, startedAt, forced: order.forcesLogin === true })
    },
    look: lookAndSubmit(options.runtime, mailboxes.look, submit),
    hasSearched: mailboxes.hasSearched,
  }
}

/** After the outgoing direction has failed, this long is left to find the incoming message and delete it. */
const cleanupMsMax = 20_000

const lookAndSubmit =
  (runtime: Runtime, look: Runner['look'], submit: ReturnType<typeof createOutgoing>): Runner['look'] =>
  async (order, how) => {
    const { submission } = order.plan.target
    if (submission === undefined) return await look(order, how)
    const givenUp = new AbortController()
    const looking = look(order, { ...how, signal: AbortSignal.any([how.signal, givenUp.signal]) })
    const submitted = await submit(order, targetOfMailbox(order, submission), {
      ...how,
      budgetMs: how.budgetMs / 2,
    })
    if (submitted.kind === 'sent') {
      const outcome = await looking
      if (outcome?.kind !== 'returned') return outcome
      const outgoing = submitted.sent.detail
      return { ...outcome, back: withCertificate(outcome.back, submission, outgoing.certificate), outgoing }
    }
    const cancel = runtime.setTimer(Math.min(cleanupMsMax, how.budgetMs / 4), () => givenUp.abort())
    await looking
    cancel()
    return { kind: 'unread', failure: submitted.failure }
  }
