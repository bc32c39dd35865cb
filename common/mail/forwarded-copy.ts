/**
 * Whether a message that contains a test's token is that test, forwarded, rather than a bounce or a reply
 * that quotes it. An alias or a redirect keeps the message. A mail client's "forward" writes a new one, with
 * the test inline or attached.
 */
import { answersTo, isReply } from './automatic-response.ts'
import { looksLikeBounce, parseDsn, parseDsnInText } from './dsn.ts'
import { contentType, decode, headerValue, type Message, readMessage, tokenHeaderName } from './message.ts'
import { ownText, readParts } from './parts.ts'
import { addressesIn } from './plus-address.ts'
import { testTextStart } from './test-mail.ts'
import { recipientHash, type TokenClaims } from './token.ts'

export function isForwardedCopy(message: Message, token: TokenClaims): boolean {
  // Bounces and replies go to the sender, in any language.
  if (namesSender(message, 'to', token) || isReply(message) || isReport(message)) return false
  return (
    isOriginal(message, token) ||
    isNewForward(message) ||
    onlyAttaches(message, token) ||
    onlyRepeats(message, token)
  )
}

const namesSender = (message: Message, header: string, { ret }: TokenClaims): boolean =>
  addressesIn(headerValue(message, header)).includes(ret.toLowerCase())

function isReport(message: Message): boolean {
  const parts = readParts(message)
  const dsn = parseDsn(message, parts) ?? parseDsnInText(parts)
  return dsn !== undefined || contentType(message).type === 'multipart/report'
}

/** Gateways remove headers or replace the Message-ID, and a spam filter may attach the rest to a report. */
function isOriginal(message: Message, token: TokenClaims): boolean {
  const isAddressedAsTest =
    namesSender(message, 'from', token) &&
    addressesIn(headerValue(message, 'to')).some((address) => recipientHash(address) === token.rcpt)
  const hasOwnHeader =
    headerValue(message, tokenHeaderName) !== undefined || headerValue(message, 'message-id') === token.mid
  return (isAddressedAsTest || hasOwnHeader) && !looksLikeBounce(message)
}

/** A bounce or a reply has something to say. */
function onlyAttaches(message: Message, token: TokenClaims): boolean {
  const parts = readParts(message)
  const attached = parts.find(({ type }) => type === 'message/rfc822')
  if (attached === undefined || ownText(parts) !== '' || looksLikeBounce(message)) return false
  return isOriginal(readMessage(attached.text), token)
}

/** A script or workflow may send the text on under a subject of its own. A reply would write above it. */
const onlyRepeats = (message: Message, token: TokenClaims): boolean =>
  ownText(readParts(message)).trimStart().startsWith(testTextStart) &&
  prefixesOf(message).length === 0 &&
  !answersTo(message, token.mid) &&
  !looksLikeBounce(message)

const forwardPrefixes = new Set([
  ...'fw fwd wg tr rv enc i vs vb vl pd fs trs ilt doorst továbbítás'.split(' '),
  ...'πρθ пересл הועבר 转发 轉寄 転送 전달'.split(' '),
])
/** Filters add these to any message. */
const labels = new Set(['ext', 'extern', 'external', 'spam', 'caution'])

/** What stands before the test's own subject. */
function prefixesOf(message: Message): string[] {
  const subject = decodedWords(headerValue(message, 'subject') ?? '')
  const start = subject.indexOf('Mailscout test')
  return subject
    .slice(0, Math.max(0, start))
    .replaceAll(/\[[^\]]*\]|\*+[^*]*\*+/g, '')
    .replaceAll('İ', 'i')
    .toLowerCase()
    .split(/[:：]/)
    .map((prefix) => prefix.trim())
    .filter((prefix) => prefix !== '' && !labels.has(prefix))
}

/** By its subject: "FW: Mailscout test", but not "FW: Undeliverable: Mailscout test". */
function isNewForward(message: Message): boolean {
  const prefixes = prefixesOf(message)
  const isByRule = /rules agent/i.test(headerValue(message, 'x-ms-exchange-generated-message-source') ?? '')
  // Exchange uses the language of the mailbox.
  const known = isByRule && prefixes[0] !== 're' ? prefixes.slice(1) : prefixes
  return prefixes.length > 0 && known.every((prefix) => forwardPrefixes.has(prefix))
}

/** RFC 2047. */
const decodedWords = (value: string): string =>
  value
    .slice(0, 1000)
    .replaceAll(/\?=\s+=\?/g, '?==?')
    .replaceAll(/=\?([\w-]+)\?([bq])\?([^?]*)\?=/gi, (_, charset: string, method: string, text: string) => {
      const octets = /b/i.test(method)
        ? decode(text, 'base64')
        : decode(text.replaceAll('_', ' '), 'quoted-printable')
      try {
        return new TextDecoder(charset).decode(Buffer.from(octets, 'latin1'))
      } catch {
        // The charset is unknown, and the words that matter are ASCII.
        return octets
      }
    })
