/** The route of a test message and its reply, from their `Received` headers. Pure. */
import { hopsMax } from '../../common/limits.ts'
import { domainOf, plainText } from '../../common/mail/headers.ts'
import { headerValues, type Message, readMessage, texts } from '../../common/mail/message.ts'
import type { Hop } from '../../common/wire/hops.ts'
import type { ReturnedMail } from '../inbox/inbox.ts'
import { readReceived } from './received.ts'

const nameCharsMax = 100
const traceCharsMax = 32 * 1024

type Arrived = Pick<ReturnedMail, 'raw' | 'receivedAtWallMs' | 'connection' | 'envelope'>

/** Oldest first. If one direction has too many hops, its last ones are kept. */
export function hopsOf(mail: Arrived): Hop[] {
  const message = readMessage(mail.raw)
  const legOf = (leg: Hop['leg'], values: string[]) =>
    values.slice(0, hopsMax / 2).map((value) => hopOf(leg, value))
  const back = [...inboxHop(mail), ...legOf('back', headerValues(message, 'received'))].slice(0, hopsMax / 2)
  return [...back, ...legOf('out', quotedReceived(message))].reverse()
}

function hopOf(leg: Hop['leg'], value: string): Hop {
  const { from, by, protocol, atMs } = readReceived(value)
  return { leg, from: nameOf(from), by: nameOf(by), protocol: nameOf(protocol), at: atMs }
}

/** Our SMTP inbox writes no header. Without this hop, a wait in the sender's queue would not show. */
function inboxHop({ connection, envelope, receivedAtWallMs }: Arrived): Hop[] {
  if (connection === undefined || envelope === undefined) return []
  const from = nameOf(connection.helo)
  const by = nameOf(domainOf(envelope.to))
  const protocol = connection.tls === null ? 'ESMTP' : 'ESMTPS'
  return [{ leg: 'back', from, by, protocol, at: Math.floor(receivedAtWallMs / 1000) * 1000 }]
}

/** The values that the responder quotes in its reply, newest first. */
function quotedReceived(message: Message): string[] {
  for (const text of texts(message)) {
    const start = text.indexOf('-----BEGIN MAILSCOUT TRACE-----')
    if (start < 0) continue
    const [trace = ''] = text.slice(start, start + traceCharsMax).split('-----END MAILSCOUT TRACE-----')
    return trace
      .replace(/^[> \t]+/gm, '')
      .split(/^Received:/im)
      .slice(1)
  }
  return []
}

const nameOf = (text: string | null): string | null => plainText(text ?? '', nameCharsMax) || null
