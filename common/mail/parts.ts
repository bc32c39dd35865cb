/**
 * Splits a message into the parts that a delivery report needs: the sender's text, the machine-readable
 * fields, and the quoted message. Their number and depth are limited, and an attached message is opened only
 * if it is a report.
 */
import { contentType, decode, headerValue, type Message, readHeaders } from './message.ts'

export type Part = Message & { type: string; text: string }

const partsMax = 20
const depthMax = 4
const htmlCharsMax = 64 * 1024

export function readParts(message: Message, depth = 0): Part[] {
  const { type, parameters } = contentType(message)
  const boundary = parameters.get('boundary')
  if (type.startsWith('multipart/') && boundary !== undefined && boundary !== '' && depth < depthMax) {
    const parts = splitParts(message.body, boundary).flatMap((part) => readParts(part, depth + 1))
    if (parts.length > 0) return parts.slice(0, partsMax)
  }
  const text = decode(message.body, headerValue(message, 'content-transfer-encoding'))
  if (type === 'message/rfc822' && depth < depthMax) {
    const attached = readAttached(text)
    if (contentType(attached).type === 'multipart/report') return readParts(attached, depth + 1)
  }
  return [{ ...message, type, text: inCharset(text, parameters.get('charset')) }]
}

/**
 * Decodes bytes to text. Reports often declare a wrong charset or none, so valid UTF-8 is read as UTF-8.
 * ISO-2022-JP is recognized by its escape sequences, which are ASCII.
 */
function inCharset(octets: string, declared = 'windows-1252'): string {
  const isJapanese = octets.includes('\x1b$')
  if (!isJapanese && !/[\x80-\xff]/.test(octets)) return octets
  const bytes = Buffer.from(octets, 'latin1')
  const likely = { charset: isJapanese ? 'iso-2022-jp' : 'utf-8', fatal: true }
  for (const { charset, fatal } of [likely, { charset: declared, fatal: false }]) {
    try {
      return new TextDecoder(charset, { fatal }).decode(bytes)
    } catch {
      // The bytes are in another charset, or this one is unknown.
    }
  }
  return octets
}

function readAttached(text: string): Message {
  const lines = text.replace(/^(\r?\n)+/, '').split(/\r?\n/)
  return fromLines(lines)
}

/** Whether a part contains a quoted or attached message. */
export const isQuotation = ({ type }: Part): boolean =>
  /^(message\/(rfc822|global|partial)|text\/rfc822-headers|message\/global-headers)$/.test(type)

/** The sender's own text, up to where it begins to quote a message with its headers. */
export function ownText(parts: readonly Part[]): string {
  const written = parts.filter((part) => !isQuotation(part))
  // A multipart whose boundary never appears is read as plain text.
  const plain = written.filter(({ type }) => /^(text\b(?!\/html)|multipart\/)/.test(type))
  const texts = plain.some(({ text }) => text.trim() !== '')
    ? plain.map(({ text }) => text)
    : written.filter(({ type }) => type === 'text/html').map(({ text }) => withoutTags(text))
  const own = texts.map((text) => text.slice(0, quotationStart(text)))
  return own.filter((text) => text.trim() !== '').join(partEnd)
}

/** A separator line, so that the search for a reason does not run on into a gateway's footer. */
const partEnd = '\n\n----\n\n'

const anyHeader = /^[>|\t ]*[a-z][\w-]*( date)?:/i
const traceHeader = /^[>|\t ]*(return-path|received|mime-version|x-mailscout-token):/i
const idHeader = /^[>|\t ]*message-id:/i

/**
 * Where a quoted message begins, recognized by its headers. Some reports also list a few headers above their
 * own text, so a Message-ID counts only if our signed text follows it.
 */
function quotationStart(text: string): number {
  let headStart = 0
  let inHead = false
  let at = 0
  const lastOfOurs = text.lastIndexOf('-----BEGIN MAILSCOUT')
  for (const line of text.split('\n')) {
    const isHeader = anyHeader.test(line)
    if (isHeader && !inHead) headStart = at
    inHead = isHeader || (inHead && /^[>|]*[\t ]+\S/.test(line))
    if (traceHeader.test(line)) return headStart
    if (idHeader.test(line) && at < lastOfOurs) return headStart
    at += line.length + 1
  }
  return text.length
}

/** Some mail systems label plain text as HTML. */
const hasTags = /<(html|body|br|p|div|td|pre)\b/i

function withoutTags(html: string): string {
  if (!hasTags.test(html)) return html
  const [first = '', ...rest] = html.slice(0, htmlCharsMax).split(/<(?:style|script|head)\b/i)
  const shown = rest.map((piece) =>
    piece
      .split(/<\/(?:style|script|head)\s*>/i)
      .slice(1)
      .join(' '),
  )
  return [first, ...shown]
    .join(' ')
    .replace(/\s+/g, ' ')
    .replace(/<(br|p|div|tr|li|h\d|table)\b[^<>]*>/gi, '\n')
    .replace(/<[^<>@]*>/g, ' ')
    .replace(/&(lt|gt|amp|quot|nbsp|#39);/g, (_, name: string) => entities[name] ?? ' ')
}

const entities: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', '#39': "'" }

export function splitParts(body: string, boundary: string): Message[] {
  const parts: string[][] = []
  for (const line of body.split(/\r?\n/)) {
    const delimiter = line.trimEnd()
    if (delimiter === `--${boundary}--`) break
    if (delimiter === `--${boundary}`) {
      if (parts.length === partsMax) break
      parts.push([])
    } else parts[parts.length - 1]?.push(line)
  }
  return parts.map(fromLines)
}

function fromLines(lines: readonly string[]): Message {
  const blank = lines.indexOf('')
  const headEnd = blank < 0 ? lines.length : blank
  return {
    headers: readHeaders(lines.slice(0, headEnd).join('\n')),
    body: lines.slice(headEnd + 1).join('\n'),
  }
}
