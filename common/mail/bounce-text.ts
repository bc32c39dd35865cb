/**
 * Extracts the reason from a bounce's text, if its machine-readable fields are missing or insufficient. Mail
 * systems word their reports in many ways, and `cues` lists the phrases that precede the reason. To support
 * another report, add its phrase there, with a sample in test/unit/common/mail-bounces.test.ts.
 */
import { anyOf } from '../patterns.ts'

const wordsMax = 500
const textMax = 16_000
const addressesMax = 20

/** Matches `550 5.1.1 <a@b.example>... User unknown`, also within quotes or brackets or after punctuation. */
const reply = new RegExp(
  [
    /(?:^|[\s'"[(:;#>*-])/,
    /(?!\d{3}-\d{3,4}\b(?!\.\d))/, // not a telephone number
    /([45]\d\d(?:[ -]+#?[45]\.\d{1,3}\.\d{1,3}|[ -]+(?=[<"'\w[(])|:)[^\n]*)/,
  ]
    .map(({ source }) => source)
    .join(''),
)

const cues: readonly RegExp[] = [
  /diagnostic[ -]code: *(?:[\w-]+;)?/,
  /"diagnosticCode":"(?:[\w-]+;)? */,
  /transcript of session follows *-*\n/,
  /following\s+address(?:\(es\)|es)?\s+failed:/,
  /(?:non-delivered information|failure reasons?|server message) *-*\n/,
  /(?:following reasons?|error message below|message\]):/,
  /the error that the other server returned was:/,
  /(?:^|\n) *(?:reason|error|because(?: of)?|technical details[\w ]*):?\s/,
  /was automatically rejected:/,
]

const address = /["<]?[\w.+=/-]{1,64}@[\w.-]{1,255}[">]?/.source
/**
 * The text after an address, on its line or below, is the reason for that recipient. A separator line starts
 * something else: our message, or a footer.
 */
const recipient = new RegExp(`(?:^|\\n)[ \\t*>]*${address}[ \\t]*[:;,([]*`, 'gi')
const leadingAddress = new RegExp(`^${address}[\\s:,]*`)
const anyAddress = new RegExp(`${address}[.:;,([ \\t]*`, 'g')

/** Generic words for a failed delivery, used when nothing more specific is found. */
const failing = anyOf(
  'undeliver|(could|can) ?not|not (be |been |able to be )?deliver',
  'unable|unknown|reject|fail|exceed|not (found|exist)|\\bfull\\b',
  'error|delayed|expired|duplicate',
)

export function findReason(raw: string): string | undefined {
  const text = raw.slice(0, textMax).replace(/\r/g, '')
  const found = replyIn(text) ?? afterCue(text) ?? besideRecipient(text) ?? failingParagraph(text) ?? text
  const words = readable(found, wordsMax)
  return words === '' ? undefined : words
}

function replyIn(text: string): string | undefined {
  const match = reply.exec(text)
  return match === null ? undefined : paragraphAt(text, match.index + match[0].indexOf(match[1] ?? ''))
}

function afterCue(text: string): string | undefined {
  for (const cue of cues) {
    const match = new RegExp(cue.source, 'i').exec(text)
    const words = match === null ? undefined : paragraphAt(text, match.index + match[0].length)
    if (words !== undefined && saysSomething(words)) return words
  }
  return undefined
}

function besideRecipient(text: string): string | undefined {
  const listed = besideAddress(text, recipient).find(saysSomething)
  return listed ?? besideAddress(text, anyAddress).find((text) => saysSomething(text) && failing.test(text))
}

const besideAddress = (text: string, pattern: RegExp): string[] =>
  text
    .matchAll(pattern)
    .take(addressesMax)
    .map((match) => match.index + match[0].length)
    .filter((end) => !/^\s*[-=*_~]{2}/.test(text.slice(end, end + 100)))
    .map((end) => paragraphAt(text, end) ?? '')
    .toArray()

const failingParagraph = (text: string): string | undefined =>
  text.split(/\n[ \t]*(?:\n|[-=*_]{4,})/).find((paragraph) => failing.test(paragraph))

/** True if the text has more than an address or a separator line. */
const saysSomething = (text: string): boolean => /\p{L}{3}/u.test(text.replace(new RegExp(address, 'g'), ''))

/** From `start` to the next blank line or separator line. */
function paragraphAt(text: string, start: number): string | undefined {
  const rest = text.slice(start, start + 4 * wordsMax).replace(/^[\s=*-]+/, '')
  const end = /\n[ \t]*(\n|[-=*_]{4,})/.exec(rest)?.index ?? rest.length
  const words = rest.slice(0, end).replace(leadingAddress, '').trim()
  return words === '' ? undefined : words
}

/** Cleans up text in any script: one line, without leading punctuation or an unmatched closing bracket. */
export const readable = (text: string, charsMax: number): string =>
  text
    .replace(/[\p{C}\p{Z}\s]+/gu, ' ')
    .replace(/^[^\p{L}\p{N}<[("/]+/u, '')
    .replace(/^([^([]*)[)\]] ?$/, '$1')
    .slice(0, charsMax)
    .trim()

/** Finds an enhanced status code that is not part of an IP address. */
export const findStatus = (text: string): string | undefined =>
  /(?:^|[\s#(:;'"[])([45]\.\d{1,3}\.\d{1,3})(?!\.\d)(?=[\s).,;:\]'"]|$)/m.exec(text)?.[1]

/** Whether the text says that the server is still retrying. */
export function isDelay(text: string): boolean {
  const flat = text.slice(0, textMax).replace(/\s+/g, ' ')
  return stillRetrying.test(flat) && !givenUp.test(flat)
}
const stillRetrying = anyOf(
  'will be retried|attempts will continue|will (keep|continue)( to)? (try|attempt)|still trying',
  '(is|has been) delayed|not yet been delivered|delivery delayed|could not send \\w+ for (the )?past',
  'warning message only|do not need to re-?send',
)
const givenUp = anyOf(
  'giv(en|ing) up|permanent(ly)? (error|fail)|not going to try again',
  '(?<!be )returned to (you|sender)|will be deleted',
)

export const saysFailure = (text: string): boolean => failure.test(text) || reply.test(text)
const failure = anyOf(
  '\\bundeliver(able|ed)|\\b(delivery|mail|message) (status|failure|error|problem)',
  "\\b(could|can|was|were|been|be) ?n[o']t (be )?(deliver|sent)",
  'returned mail|mail failed|fail(ed|ure) (delivery|mail|notice)|delivery (has )?fail',
  'permanent(ly)? (fatal )?(error|fail)|\\brejected',
)
