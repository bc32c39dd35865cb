/** Sends single messages from any host of the lab, and reads mailboxes. */
import { join } from 'node:path'
import { mustRunInside, type Place } from './processes.ts'

export type Delivery = {
  ok: boolean
  /** The server's answer, or the error that prevented one. */
  reply: string
  mx?: string
  connectMs?: number
  totalMs: number
}

export type MailOrder = { from: string; to: string; raw: string; mx?: string }

/**
 * Delivers to `mx`, or else to the MX of the recipient's domain as that host looks it up. Gives up connecting
 * after 4 s.
 */
export async function sendMail(from: Place, order: MailOrder): Promise<Delivery> {
  const script = join(import.meta.dirname, 'inside/send-mail.ts')
  return JSON.parse(
    await mustRunInside(from, [process.execPath, script], { input: JSON.stringify(order) }),
  ) as Delivery
}

/** A small plain message with this subject. */
export function plainMail(from: string, to: string, subject: string): string {
  const headers = [`From: ${from}`, `To: ${to}`, `Subject: ${subject}`, `Date: ${new Date().toUTCString()}`]
  return [...headers, `Message-ID: <${crypto.randomUUID()}@lab.test>`, '', 'Hello from the lab.', ''].join(
    '\r\n',
  )
}

/** The raw messages in a mailbox, which that host reads over IMAPS. */
export async function readMailbox(
  from: Place,
  mailbox: { host: string; user: string; password: string; authorityFile: string },
): Promise<string[]> {
  const script = join(import.meta.dirname, 'inside/read-mailbox.ts')
  const command = [process.execPath, script, mailbox.host, mailbox.user, mailbox.password]
  return JSON.parse(
    await mustRunInside(from, command, { env: { NODE_EXTRA_CA_CERTS: mailbox.authorityFile } }),
  ) as string[]
}
