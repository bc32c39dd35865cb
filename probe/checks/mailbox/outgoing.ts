/** The outgoing direction of a mailbox test: the customer's submission server sends to the probe. */

import { credentialsOf } from '../../../common/dialogue/credentials.ts'
import { formatResponse } from '../../../common/dialogue/failure.ts'
import { domainOf, isMailAddress } from '../../../common/mail/headers.ts'
import { envelopeId } from '../../../common/mail/token.ts'
import { checkTarget } from '../../../common/smtp/address-policy.ts'
import { submitMail } from '../../../common/smtp/submit.ts'
import type { Submission } from '../../../common/wire/assignment.ts'
import type { ResultDetail } from '../../../common/wire/results.ts'
import { bounded, failureOf, serverAt } from '../../runner/failed-attempt.ts'
import { lacksRoute } from '../../runner/own-network.ts'
import type { Failure, Instant } from '../../runner/round-trip-state.ts'
import { type Sender, testMessage } from '../../runner/test-message.ts'
import type { MailboxOrder } from '../../runner/test-order.ts'
import { type CheckerOptions, passwordMsMax } from '../checker.ts'
import { Logins } from '../logins.ts'

export type Submitted = { accepted: ResultDetail } | { failure: Failure }
type How = { budgetMs: number; signal: AbortSignal; startedAt: Instant }

const sessionMsMax = 60_000
const tlsModes = { implicit: 'implicit', starttls: 'required', none: 'never' } as const
const afterLogin: readonly (string | undefined)[] = ['mail', 'rcpt', 'data', 'accept']

export function createOutgoing({
  runtime,
  identity,
  resolver,
  policy,
  passwordOf,
}: CheckerOptions & { identity: Sender }) {
  // Tracked separately from the mailbox logins, whose success would reset the back-off on every test.
  const logins = new Logins(runtime)

  /** One attempt. Never rejects. */
  return async (order: MailboxOrder, submission: Submission, how: How): Promise<Submitted> => {
    const { plan } = order
    const { host, port, tls, verify_tls, ca, legacy_tls } = submission
    const failed = (failure: Failure): Submitted => ({
      failure: { ...failure, detail: { ...failure.detail, port, direction: 'outgoing' } },
    })
    const skipped = logins.skipReason(plan, { forced: order.forcesLogin === true })
    if (skipped !== undefined)
      return failed({ outcome: 'not_run', permanent: true, stages: [], detail: skipped })
    const { auth } = plan.target.mailbox
    // Submission servers let users send from their own address, but not always from an alias.
    const from = isMailAddress(auth.user) && !auth.user.includes('\\') ? auth.user : plan.target.address
    try {
      const delivered = await logins.trying(plan, async () =>
        submitMail({
          runtime,
          resolver,
          host,
          port,
          ca,
          legacy_tls,
          signal: how.signal,
          admit: (address, at) => checkTarget(address, at, policy),
          lacksRoute,
          tls: tlsModes[tls],
          verify: verify_tls,
          auth: credentialsOf(auth, await passwordOf(auth.secret, passwordMsMax)),
          heloName: domainOf(identity.returnAddress),
          envelope: { from, to: identity.returnAddress },
          // Bounces would pile up in the customer's mailbox.
          dsn: { envid: envelopeId(order.id), notify: ['NEVER'] },
          message: Buffer.from(testMessage(identity, order, how.startedAt, from)),
          deadlineMs: Math.min(sessionMsMax, how.budgetMs / 2),
        }),
      )
      logins.succeeded(plan)
      return { accepted: { server_words: bounded(formatResponse(delivered.reply)), ...serverAt(delivered) } }
    } catch (error) {
      const failure = failureOf(error)
      logins.failed(plan, failure.outcome, how.startedAt.monotonicMs)
      // After the login, a rejection by policy is about the customer's user, not about the probe's address.
      const isUsers = failure.outcome === 'blocked' && afterLogin.includes(failure.detail.stage)
      return failed(isUsers ? { ...failure, outcome: failure.permanent ? 'refused' : 'deferred' } : failure)
    }
  }
}
