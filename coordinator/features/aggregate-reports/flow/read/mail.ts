/** Opens a message that may carry reports. */
import PostalMime from 'postal-mime'
import { tagsIn } from '../../core/owners.ts'
import { Refused } from './refuse.ts'

export type Message = {
  raw: Buffer
  from: string
  /** Of the customers' addresses that it was sent to. */
  tags: string[]
  /** The domain that the headers of a TLS report name. */
  domainHint: string
}

/** Mail servers record the envelope recipient in different headers. */
const recipientHeaders = /^(to|cc|received|delivered-to|x-original-to|x-delivered-to|(x-)?envelope-to)$/

export async function openMessage(raw: Buffer) {
  const mail = await PostalMime.parse(raw, { forceRfc822Attachments: true }).catch(() => {
    throw new Refused('damaged', 'is not a readable message')
  })
  const headers = (name: RegExp) => mail.headers.flatMap(({ key, value }) => (name.test(key) ? value : []))
  const isFailureReport =
    headers(/^content-type$/).some((type) => /feedback-report/i.test(type)) ||
    mail.attachments.some(({ mimeType }) => mimeType === 'message/feedback-report')
  if (isFailureReport)
    throw new Refused('failure_report', 'is a failure (forensic) report, which Mailscout does not store')
  const message: Message = {
    raw,
    from: mail.from?.address?.toLowerCase() ?? '',
    tags: headers(recipientHeaders).flatMap(tagsIn),
    domainHint: headers(/^tls-report-domain$/)[0] ?? '',
  }
  const parts = mail.attachments.map(({ filename, content }) => ({
    name: filename ?? '',
    bytes: Buffer.from(content as ArrayBuffer),
  }))
  // A few reporting organizations send the report as the text of the message.
  const text = /^\s*[<{]/.test(mail.text ?? '') ? [{ name: '', bytes: Buffer.from(mail.text ?? '') }] : []
  return { message, parts: [...parts, ...text] }
}

/** Mail programs save several messages in one mbox file, each after a line that starts with `From `. */
export const splitMbox = (bytes: Buffer): Buffer[] =>
  bytes
    .toString('latin1')
    .split(/(?:^|(?<=\n)\r?\n)From [^\n]*\n(?=[\w-]+:)/)
    .slice(1)
    .map((text) => Buffer.from(text, 'latin1'))
