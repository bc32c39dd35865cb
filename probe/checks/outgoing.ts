/** Sends a message to the probe through the customer's own server: a smart host, or that of a mailbox. */

import { credentialsOf } from '../../common/dialogue/credentials.ts'
import { isMailAddress } from '../../common/mail/headers.ts'
import { envelopeId } from '../../common/mail/token.ts'
import { instantNow } from '../../common/runtime.ts'
import { checkTarget } from '../../common/smtp/address-policy.ts'
import { submitMail } from '../../common/smtp/submit.ts'
import type { Submission, TargetOf } from '../../common/wire/assignment.ts'
import { lacksRoute } from '../runner/own-network.ts'
import type { Failure, Instant, SendingOutcome } from '../runner/round-trip-state.ts'
import { outcomeOf, sentOf } from '../runner/send-mail.ts'
import { type Sender, testMessage } from '../runner/test-message.ts'
import { isOutgoingOrder, type MailboxOrder, type OutgoingOrder } from '../runner/test-order.ts'
import { type CheckerOptions, passwordMsMax } from './checker.ts'
import { Logins } from './logins.ts'

type How = { budgetMs: number; signal: AbortSignal; startedAt: Instant }

const sessionMsMax = 60_000
const submissionPort = 587
const tlsModes = { implicit: 'implicit', starttls: 'required', none: 'never' } as const
const afterLogin: readonly (string | undefined)[] = ['mail', 'rcpt', 'data', 'accept']

/** The outgoing direction of a mailbox test, as the target of an outgoing test. */
export function targetOfMailbox({ plan }: MailboxOrder, submission: Submission): TargetOf<'outgoing'> {
  const { auth } = plan.target.mailbox
  // Submission servers let users send from their own address, but not always from an alias.
  const address = isMailAddress(auth.user) && !auth.user.includes('\\') ? auth.user : plan.target.address
  return { ...submission, auth, address }
}

export function createOutgoing({
  runtime,
  identity,
  resolver,
  policy,
  passwordOf,
  heloName,
}: CheckerOptions & { identity: Sender }) {
  // Tracked separately from the mailbox logins, whose success would reset the back-off on every test.
  const logins = new Logins(runtime)

  /** One attempt. Never rejects. */
  return async (
    order: MailboxOrder | OutgoingOrder,
    target: TargetOf<'outgoing'>,
    how: How,
  ): Promise<SendingOutcome> => {
    const { plan } = order
    const { address: from, host, port = submissionPort, tls = 'starttls', auth } = target
    const begunAt = instantNow(runtime)
    const failed = (failure: Failure): SendingOutcome => ({
      kind: 'failed',
      failure: { ...failure, detail: { ...failure.detail, port, direction: 'outgoing' } },
    })
    const skipped = logins.skipReason(plan, { forced: order.forcesLogin === true })
    if (skipped !== undefined)
      return failed({ outcome: 'not_run', permanent: true, stages: [], detail: skipped })
    try {
      const delivered = await logins.trying(plan, async () =>
        submitMail({
          runtime,
          resolver,
          host,
          port,
          ca: target.ca,
          legacy_tls: target.legacy_tls,
          signal: how.signal,
          admit: (address, at) => checkTarget(address, at, policy),
          lacksRoute,
          tls: tlsModes[tls],
          verify: target.verify_tls,
          auth: auth && credentialsOf(auth, await passwordOf(auth.secret, passwordMsMax)),
          heloName: heloName?.(),
          envelope: { from, to: identity.returnAddress },
          // In a mailbox test, bounces would pile up in the mailbox.
          dsn: { envid: envelopeId(order.id), notify: [isOutgoingOrder(order) ? 'FAILURE' : 'NEVER'] },
          message: Buffer.from(testMessage(identity, order, how.startedAt, from)),
          deadlineMs: Math.min(sessionMsMax, how.budgetMs),
        }),
      )
      logins.succeeded(plan)
      return { kind: 'sent', sent: sentOf(delivered, begunAt) }
    } catch (error) {
      const outcome = outcomeOf(error, begunAt, instantNow(runtime))
      if (outcome.kind === 'sent') return outcome
      const { failure } = outcome
      if (auth !== undefined) logins.failed(plan, failure.outcome, how.startedAt.monotonicMs)
      // Retries within the test could lock the account.
      if (failure.outcome === 'auth') return failed({ ...failure, permanent: true })
      // After the login, a rejection by policy is about the customer's user, not about the probe's address.
      const isUsers = failure.outcome === 'blocked' && auth && afterLogin.includes(failure.detail.stage)
      return failed(isUsers ? { ...failure, outcome: failure.permanent ? 'refused' : 'deferred' } : failure)
    }
  }
}
