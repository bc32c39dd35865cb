/**
 * Delivers several messages with DKIM signatures over one SMTP connection, and fails if one is refused. Reads
 * a `SignedOrder` as JSON from standard input.
 */
import { text } from 'node:stream/consumers'
import { createTransport } from 'nodemailer'

export type SignedOrder = {
  mx: string
  helo: string
  envelope: { from: string; to: string }
  from: string
  count: number
  dkim: { domainName: string; keySelector: string; privateKey: string }
}

const { mx, helo, envelope, from, count, dkim } = JSON.parse(await text(process.stdin)) as SignedOrder
const transport = createTransport({
  host: mx,
  port: 25,
  name: helo,
  ignoreTLS: true,
  pool: true,
  maxConnections: 1,
  dkim,
})
for (let number = 1; number <= count; number++)
  await transport.sendMail({ envelope, from, to: envelope.to, subject: `Message ${number}`, text: 'Hello.' })
transport.close()
