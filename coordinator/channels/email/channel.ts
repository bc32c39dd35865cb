/** E-mail, through the operator's SMTP account. */
import { createTransport, type SendMailOptions } from 'nodemailer'
import { errorMessage } from '../../../common/errors.ts'
import { isMailAddress } from '../../../common/mail/headers.ts'
import { mailboxFault, readMailbox } from '../../../common/typed.ts'
import type { Channel, Sent } from '../channel.ts'
import type { SmtpAccount } from './account.ts'
import { mailOf } from './render.ts'

const connectMsMax = 10_000
/** A content filter may take its time after the message. */
const responseMsMax = 30_000

export function readAddress(typed: string): string {
  const address = readMailbox(typed)
  if (!isMailAddress(address)) throw new Error(mailboxFault(address))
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
  send: async ({ address }, parcel, { outlets: { smtp } }) =>
    smtp === null ? noAccount : await sendMail(smtp, mailOf(smtp.from, address, parcel)),
}

export const noAccount: Sent = { outcome: 'unavailable', said: 'the operator has not set up an SMTP account' }

export async function sendMail(smtp: SmtpAccount, mail: SendMailOptions): Promise<Sent> {
  let isSent = false
  const transport = transportFor(smtp, () => {
    isSent = true
  })
  try {
    const { response, messageId, rejected } = await transport.sendMail(mail)
    const said =
      rejected.length === 0 ? response : `rejected for ${rejected.join(', ')}; otherwise ${response}`
    return { outcome: 'accepted', said, providerId: messageId }
  } catch (error) {
    return failureOf(error, isSent)
  } finally {
    transport.close()
  }
}

const transportFor = ({ host, port, tls, user, password }: SmtpAccount, onData: () => void) =>
  createTransport({
    ...{ host, port },
    secure: tls === 'implicit',
    requireTLS: tls === 'starttls',
    ignoreTLS: tls === 'none',
    ...(user === undefined ? {} : { auth: { user, pass: password ?? '' } }),
    dnsTimeout: connectMsMax,
    connectionTimeout: connectMsMax,
    greetingTimeout: connectMsMax,
    socketTimeout: responseMsMax,
    // Nodemailer's errors do not say how far it got, but its log does.
    transactionLog: true,
    logger: watchingFor(/^354\b/, onData),
  })

function watchingFor(response: RegExp, onSeen: () => void) {
  const ignore = () => {}
  const debug = (_: unknown, line: unknown) => void (response.test(String(line)) && onSeen())
  return { level: ignore, trace: ignore, debug, info: ignore, warn: ignore, error: ignore, fatal: ignore }
}

/**
 * Only an unknown mailbox or a rejected message is final. A rejected login, sender or relay is a fault of the
 * account, which may be corrected during the outage. A repeat has the same Message-ID.
 */
function failureOf(error: unknown, isSent: boolean): Sent {
  const { responseCode = 0, command, response = '' } = error as Record<string, never>
  if (isSent && responseCode === 0) return { outcome: 'unknown', said: errorMessage(error) }
  const isFinal = responseCode >= 500 && (command === 'DATA' || /\b5\.1\.[1-3]\b/.test(response))
  return { outcome: isFinal ? 'refused' : 'unavailable', said: errorMessage(error) }
}
