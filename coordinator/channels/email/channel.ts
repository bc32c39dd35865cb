/** E-mail, through the operator's SMTP account. */

import { createSecureContext } from 'node:tls'
import type { SendMailOptions } from 'nodemailer'
import MailComposer from 'nodemailer/lib/mail-composer'
import { DialogueFailure, formatResponse } from '../../../common/dialogue/failure.ts'
import { smtpTlsOf, withTlsRemedy } from '../../../common/dialogue/tls-policy.ts'
import { errorMessage } from '../../../common/errors.ts'
import { isMailAddress } from '../../../common/mail/headers.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { createAccountResolver } from '../../../common/smtp/mx.ts'
import { machineName, submitMail } from '../../../common/smtp/submit.ts'
import { mailboxError, readMailbox } from '../../../common/typed.ts'
import { accountKeys } from '../../core/notifications/accounts.ts'
import type { Channel, Sent } from '../channel.ts'
import type { SmtpAccount } from './account.ts'
import { failureOf } from './failures.ts'
import { bodyOf, mailOf } from './render.ts'

/** For the connection, the greeting and TLS. */
const openingMs = 20_000
/** A content filter may delay the response to the message. */
const deadlineMs = 50_000

export function readAddress(typed: string): string {
  const address = readMailbox(typed)
  if (!isMailAddress(address)) throw new Error(mailboxError(address))
  // A customer must not make the operator's mail server connect to an IP address of their choice.
  if (address.endsWith(']')) throw new Error('must have a domain after the @')
  return address
}

export const email: Channel = {
  title: 'E-mail',
  fields: {
    address: {
      title: 'E-mail address',
      description: 'Use a mailbox that does not depend on the monitored servers',
      example: 'ann@example.org',
      read: readAddress,
    },
  },
  async send({ address }, outgoing, { outlets: { smtp }, runtime }) {
    if (smtp === null) return noAccount
    const sent = await sendMail(smtp, mailOf(smtp.from, address, outgoing), runtime)
    return { ...sent, carrier: accountKeys.email, ...(outgoing.account && { text: bodyOf(outgoing) }) }
  },
}

export const noAccount: Sent = {
  outcome: 'unavailable',
  cause: 'missing',
  carrier: accountKeys.email,
  said: 'no account for alert e-mails is set up',
}

/** How to reach the account's server and log in. */
export async function sessionOf(smtp: SmtpAccount) {
  const { host, port, user, tokens, dnsServers, ca, legacy_tls } = smtp
  const password = (await tokens?.current())?.text ?? smtp.password ?? ''
  return {
    host,
    port,
    resolver: createAccountResolver(dnsServers),
    ...smtpTlsOf(smtp),
    ca,
    legacy_tls,
    ...(ca === undefined && !legacy_tls && { tlsContext: createSecureContext() }),
    ...(user !== undefined && {
      auth: { user, password, isToken: tokens !== undefined },
      isAuthOptional: true,
    }),
  }
}

export async function sendMail(smtp: SmtpAccount, mail: SendMailOptions, runtime: Runtime): Promise<Sent> {
  const composed = new MailComposer(mail).compile()
  const {
    from,
    to: [to = '', ...alsoTo],
  } = composed.getEnvelope()
  try {
    const text = (await composed.build()).toString('latin1').replace(/\r\n?|\n/g, '\r\n')
    const { reply, rejected } = await submitMail({
      ...(await sessionOf(smtp)),
      runtime,
      openingMs,
      deadlineMs,
      heloName: machineName(),
      envelope: { from: from || '', to },
      alsoTo,
      message: Buffer.from(text, 'latin1'),
    })
    const others = rejected.length === 0 ? '' : `rejected for ${rejected.join(', ')}; otherwise `
    return { outcome: 'accepted', said: others + formatResponse(reply), providerId: composed.messageId() }
  } catch (error) {
    // A permission that is granted later is only in a new token.
    if (error instanceof DialogueFailure && error.stage === 'auth') smtp.tokens?.forget()
    const reasonCode = error instanceof DialogueFailure ? error.reasonCode : undefined
    return { ...failureOf(error), said: withTlsRemedy(errorMessage(error), reasonCode) }
  }
}
