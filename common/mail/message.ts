/**
 * Parses a message: raw bytes → unfolded headers → decoded texts → candidate tokens.
 *
 * The parser is bounded and builds no MIME tree, because deep or wide trees have crashed many parsers, and we
 * only look for a signed text between two markers. Bytes are read as latin1, because everything we look for
 * is ASCII.
 */
import { chunks } from './headers.ts'

export type Header = { name: string; value: string }
/** `headers` are in their original order, with lower-case names. `body` is not decoded. */
export type Message = { headers: readonly Header[]; body: string }

/** Our messages are under 8 KiB, so anything beyond this limit is somebody else's attachment. */
export const messageBytesMax = 256 * 1024
/** Longer than any genuine `certificate~token`, yet two copies keep the test message below 8 KiB. */
export const tokenCharsMax = 3072
const headerCharsMax = 64 * 1024
const headerLinesMax = 500
const partsMax = 20
const partHeaderLinesMax = 50
const blockCharsMax = 2 * tokenCharsMax
/** A genuine message has two copies, a forwarded one perhaps four. Each costs two signature checks. */
const candidatesMax = 16

export const tokenHeaderName = 'X-Mailscout-Token'
const tokenPattern = /^[\w-]+\.[\w-]+\.[\w-]+~[\w-]+\.[\w-]+\.[\w-]+$/

export function readMessage(raw: Uint8Array | string): Message {
  const text = (
    typeof raw === 'string'
      ? raw
      : Buffer.from(raw.buffer, raw.byteOffset, raw.byteLength).toString('latin1', 0, messageBytesMax)
  ).slice(0, messageBytesMax)
  // Some delivery agents put the mbox separator above the message that they pipe.
  const start = /^>?From [^\n]*\n/.exec(text.slice(0, 1000))?.[0].length ?? 0
  const { head, rest } = splitAtBlankLine(text.slice(start))
  return { headers: readHeaders(head), body: rest }
}

/** All values of a header, in message order (the newest trace line first). */
export function headerValues(message: Pick<Message, 'headers'>, name: string): string[] {
  const wanted = name.toLowerCase()
  return message.headers.filter((header) => header.name === wanted).map((header) => header.value)
}

export const headerValue = (message: Pick<Message, 'headers'>, name: string): string | undefined =>
  headerValues(message, name)[0]

/** Parses Content-Type. The media type and the parameter names are in lower case. */
export function contentType(message: Pick<Message, 'headers'>): {
  type: string
  parameters: ReadonlyMap<string, string>
} {
  const value = (headerValue(message, 'content-type') ?? 'text/plain').slice(0, 1000)
  const parameters = new Map<string, string>()
  for (const [, name, quoted, bare] of value.matchAll(/;\s*([\w-]+)\s*=\s*(?:"([^"]*)"|([^\s;"]+))/g)) {
    if (name !== undefined) parameters.set(name.toLowerCase(), quoted ?? bare ?? '')
  }
  return { type: (/^[^\s;]*/.exec(value.trim())?.[0] ?? '').toLowerCase(), parameters }
}

/** Unfolds headers, up to the size limits. Lines that are not headers are skipped. */
export function readHeaders(head: string): Header[] {
  const headers: Header[] = []
  for (const line of head.slice(0, headerCharsMax).split(/\r?\n/, headerLinesMax)) {
    const last = headers[headers.length - 1]
    const colon = line.indexOf(':')
    if (/^[ \t]/.test(line)) {
      if (last !== undefined) last.value = `${last.value} ${line.trim()}`.trim()
    } else if (colon > 0) {
      headers.push({ name: line.slice(0, colon).trim().toLowerCase(), value: line.slice(colon + 1).trim() })
    }
  }
  return headers
}

/**
 * The texts that may contain our markers: the decoded body, and the decoded text of every encoded part.
 * Unencoded parts can be read in the body itself, however deeply they are nested.
 */
export function texts(message: Message): string[] {
  const body = decode(message.body, headerValue(message, 'content-transfer-encoding'))
  return [body, ...encodedParts(body)]
}

/** The texts between the BEGIN and END lines of this label, without quoting prefixes and whitespace. */
export function blocks(text: string, label: string): string[] {
  const begin = `-----BEGIN MAILSCOUT ${label}-----`
  const end = `-----END MAILSCOUT ${label}-----`
  const found: string[] = []
  let from = 0
  while (found.length < candidatesMax) {
    const endAt = text.indexOf(end, from)
    if (endAt < 0) break
    const segment = text.slice(from, endAt)
    const beginAt = segment.lastIndexOf(begin)
    if (beginAt >= 0) found.push(joinLines(segment.slice(beginAt + begin.length)))
    from = endAt + end.length
  }
  return found
}

/** The values of one of our headers, in the header itself or quoted in a text by a relay or a bounce. */
export function ownHeaderValues(message: Message, bodyTexts: readonly string[], name: string): string[] {
  const quoted = new RegExp(`^[> \\t]*${name}:(.*(?:\\r?\\n[> \\t]*[ \\t].*)*)`, 'gim')
  const inTexts = bodyTexts.flatMap((text) =>
    Array.from(text.matchAll(quoted), ([, value]) => value ?? '').slice(0, candidatesMax),
  )
  return [...headerValues(message, name), ...inTexts].map(joinLines)
}

/** Up to 16 texts that look like a token, those in headers first. The caller uses the first that verifies. */
export function findTokens(message: Message, bodyTexts: readonly string[] = texts(message)): string[] {
  const inHeaders = ownHeaderValues(message, bodyTexts, tokenHeaderName)
  const inBlocks = bodyTexts.flatMap((text) => blocks(text, 'TOKEN'))
  const candidates = [...inHeaders, ...inBlocks].filter(
    (text) => text.length <= tokenCharsMax && tokenPattern.test(text),
  )
  return [...new Set(candidates)].slice(0, candidatesMax)
}

export function block(label: string, lines: readonly string[]): string[] {
  return [`-----BEGIN MAILSCOUT ${label}-----`, ...lines, `-----END MAILSCOUT ${label}-----`]
}

export const tokenBlock = (token: string): string[] => block('TOKEN', chunks(token, 72))

function joinLines(text: string): string {
  const lines = text.slice(0, blockCharsMax).split(/\r?\n|\r/)
  // Gateways that convert text to HTML end each line with a tag. A trailing `=` is a soft break of undeclared
  // quoted-printable, because none of our lines ends with one.
  return lines
    .map((line) =>
      line
        .replace(/<[^<>]{0,200}>/g, '')
        .replace(/^[>|\s]+/, '')
        .replace(/=$/, ''),
    )
    .join('')
    .replace(/\s+/g, '')
}

function splitAtBlankLine(text: string): { head: string; rest: string } {
  const blank = /(?:^|\n)\r?\n/.exec(text)
  if (blank === null) return { head: text, rest: '' }
  return { head: text.slice(0, blank.index), rest: text.slice(blank.index + blank[0].length) }
}

export function decode(text: string, encoding: string | undefined): string {
  switch (encoding?.trim().toLowerCase()) {
    case 'quoted-printable':
      return text
        .replace(/=[ \t]*\r?\n/g, '')
        .replace(/=([0-9A-Fa-f]{2})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
    case 'base64':
      return Buffer.from(text, 'base64').toString('latin1')
    default:
      return text
  }
}

/**
 * The decoded texts of encoded parts at any depth, found in one pass over the lines. A part begins at a `--`
 * line that is followed by headers, and ends at the next known delimiter.
 */
function encodedParts(body: string): string[] {
  const lines = body.split(/\r?\n/)
  const delimiters = new Set<string>()
  const found: string[] = []
  for (let at = 0; at < lines.length && delimiters.size <= partsMax && found.length < partsMax; at++) {
    const line = lines[at] ?? ''
    if (!line.startsWith('--') || line.length < 3) continue
    const headEnd = partHeadEnd(lines, at + 1)
    if (headEnd === undefined) continue
    const delimiter = line.trimEnd()
    delimiters.add(delimiter)
    const headers = readHeaders(lines.slice(at + 1, headEnd).join('\n'))
    const encoding = headerValue({ headers }, 'content-transfer-encoding')?.toLowerCase()
    if (encoding !== 'base64' && encoding !== 'quoted-printable') continue
    const next = lines.findIndex((candidate, index) => index > headEnd && endsPart(candidate, delimiters))
    found.push(decode(lines.slice(headEnd + 1, next < 0 ? undefined : next).join('\n'), encoding))
  }
  return found
}

/** The index of the blank line after a part's headers; undefined if these lines are not headers. */
function partHeadEnd(lines: readonly string[], start: number): number | undefined {
  for (let at = start; at < start + partHeaderLinesMax && at < lines.length; at++) {
    const line = lines[at] ?? ''
    if (line === '') return at > start ? at : undefined
    if (!/^[\w-]+:|^[ \t]/.test(line)) return undefined
  }
  return undefined
}

function endsPart(line: string, delimiters: ReadonlySet<string>): boolean {
  if (!line.startsWith('--')) return false
  const trimmed = line.trimEnd()
  return delimiters.has(trimmed) || (trimmed.endsWith('--') && delimiters.has(trimmed.slice(0, -2)))
}
