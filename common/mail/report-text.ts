/**
 * What a report says in words, where it has no fields for programs or these say too little. Mail systems word
 * their reports in many ways; `cues` lists what stands before the reason, a line a way. To teach it another
 * report, add the words that introduce the reason there, with a sample in
 * test/unit/common/mail-reports.test.ts.
 */
import { anyOf } from '../patterns.ts'

const wordsMax = 500
const textMax = 16_000
const addressesMax = 20

/** `550 5.1.1 <a@b.example>... User unknown`, also within quotes, brackets or behind a mark. */
const reply = new RegExp(
  [
    /(?:^|[\s'"[(:;#>*-])/,
    /(?!\d{3}-\d{3,4}\b(?!\.\d))/, // no telephone number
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
 * What follows an address in its line, or stands below it, is the reason for this recipient. Below a rule
 * something else begins: our mail, or a footer.
 */
const recipient = new RegExp(`(?:^|\\n)[ \\t*>]*${address}[ \\t]*[:;,([]*`, 'gi')
const leadingAddress = new RegExp(`^${address}[\\s:,]*`)
const anyAddress = new RegExp(`${address}[.:;,([ \\t]*`, 'g')

/** What says that delivery failed, where nothing more exact is said. */
const failing = anyOf(
  'undeliver|(could|can) ?not|not (be |been |able to be )?deliver',
  'unable|unknown|reject|fail|exceed|not (found|exist)|\\bfull\\b',
  'error|delayed|expired|duplicate',
)

export function findWords(raw: string): string | undefined {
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

/** More than an address or a rule. */
const saysSomething = (text: string): boolean => /\p{L}{3}/u.test(text.replace(new RegExp(address, 'g'), ''))

/** From there to the next blank line or rule. */
function paragraphAt(text: string, start: number): string | undefined {
  const rest = text.slice(start, start + 4 * wordsMax).replace(/^[\s=*-]+/, '')
  const end = /\n[ \t]*(\n|[-=*_]{4,})/.exec(rest)?.index ?? rest.length
  const words = rest.slice(0, end).replace(leadingAddress, '').trim()
  return words === '' ? undefined : words
}

/** In any script, on one line, without the end of a bracket that began before. */
export const readable = (text: string, charsMax: number): string =>
  text
    .replace(/[\p{C}\p{Z}\s]+/gu, ' ')
    .replace(/^[^\p{L}\p{N}<[("/]+/u, '')
    .replace(/^([^([]*)[)\]] ?$/, '$1')
    .slice(0, charsMax)
    .trim()

/** No part of an IP address. */
export const findStatus = (text: string): string | undefined =>
  /(?:^|[\s#(:;'"[])([45]\.\d{1,3}\.\d{1,3})(?!\.\d)(?=[\s).,;:\]'"]|$)/m.exec(text)?.[1]

/** The server goes on trying. */
export function isDelay(text: string): boolean {
  const flat = text.slice(0, textMax).replace(/\s+/g, ' ')
  return goesOn.test(flat) && !givenUp.test(flat)
}
const goesOn = anyOf(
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
