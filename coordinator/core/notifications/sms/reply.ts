/**
 * Reads a reply to an SMS. A wrong acknowledgement leaves an outage unattended, and a missed one only wakes
 * the next person. So a reply counts if it has nothing but words that we know.
 */
import { codeLength, isInAlphabet } from '../../incidents/code.ts'
import { approval, quotationIn } from './reactions.ts'

export type Reading =
  /**
   * `codes` may be ordinary words, so they count only if all turn out to be codes. `certain` follows ACK, and
   * counts whatever comes after it.
   */
  | { kind: 'codes'; codes: string[]; certain: string | null }
  /** Without a code. "OK" may also be a response to something other than an alert. */
  | { kind: 'ack' | 'ok' }
  /** An approving reaction whose quotation, in the form of `lettersOf`, ends before the code. */
  | { kind: 'reaction'; quote: string }
  /** It asks the provider to block all further messages, or to stop blocking them. */
  | { kind: 'opt_out' | 'opt_in' }
  | { kind: 'other' }

/** Why answering a message changes nothing. `not_included`: its escalations are other people's. */
export type Settled =
  'already_acknowledged' | 'over' | 'not_included' | 'no_contact' | 'in_dashboard' | 'nothing_open'

export type ReplyOutcome =
  | 'acknowledged'
  | Settled
  | 'not_understood'
  | 'unknown_code'
  | 'which_alert'
  | 'opt_out'
  | 'opt_in'
  | 'not_alerted'

const ack = 'ACK(?:ED|NOWLEDGED?)?'
const code = `[A-Z\\d]{${codeLength}}`

const ackWord = new RegExp(`^${ack}$`)
const okWord = /^(OK|OKAY)$/
const courtesies =
  / (CODE|AND|YES|THANKS|THANK YOU|THX|(I A?M )?(ON IT|LOOKING( INTO IT)?|CHECKING)|GOT IT)(?= )/g
const codeAlone = new RegExp(`^${code}$`)
const joinedToCode = new RegExp(`^(?:ACK)?(?:CODE)?(?=${code}$)`)
const ackAndCode = new RegExp(
  `^[\\s\\p{P}]*${ack}[\\s\\p{P}<=]*(?:CODE[\\s\\p{P}<=]*)?(?!CODE|OKAY)(${code})(?![\\p{L}\\d])`,
  'u',
)
const quotedCode = new RegExp(`ACK CODE (${code})[^\\p{L}\\d]*$`, 'u')
/** Twilio's keywords. As there, they count only as the whole message. */
const optOut = /^(STOP|STOPALL|UNSUBSCRIBE|CANCEL|END|QUIT|OPTOUT|REVOKE)[.! ]*$/
const optIn = /^(START|UNSTOP|YES)[.! ]*$/

/** On a Cyrillic or Greek keyboard, a code is typed with the letters that look the same. */
const lookalikes = { from: 'АВСЕНКМОРТУХΑΒΕΖΗΚΜΝΟΡΤΥΧ', to: 'ABCEHKMOPTYXABEZHKMNOPTYX' }

const normalized = (text: string): string =>
  text
    .normalize('NFKC')
    .replace(/\p{Cf}|\p{Variation_Selector}|\p{Emoji_Modifier}/gu, '')
    .toUpperCase()
    .replace(/[\u0391-\u042f]/g, (letter) => lookalikes.to[lookalikes.from.indexOf(letter)] ?? letter)
    .replace(/\bHTTPS?:\S*/g, ' ')
    .replace(/^\s*SENT FROM MY .*$/gm, ' ')
    .replace(/\s+/g, ' ')
    .trim()

/** What is left of a message when a phone quotes it. A second copy reads like the first. */
export const lettersOf = (text: string): string =>
  normalized(text)
    .replace(/\(?\bREPEAT\)/, '')
    .replace(/[^\p{L}\d]/gu, '')

/** A shorter quotation could be of any message. */
const quoteLengthMin = 12
const codesMax = 10
/** The longest SMS that providers pass on. */
const lengthMax = 1600

export function readReply(typed: string): Reading {
  const text = normalized(typed.slice(0, lengthMax))
  if (optOut.test(text)) return { kind: 'opt_out' }
  if (optIn.test(text)) return { kind: 'opt_in' }
  const quoted = quotationIn(typed.slice(0, lengthMax), normalized)
  if (quoted !== undefined) return readReaction(quoted)
  const certain = ackAndCode.exec(text)?.[1] ?? null
  const words = knownWordsOf(text)
  const codes = words && codesAmong(words.filter((word) => !ackWord.test(word) && !okWord.test(word)))
  if (codes !== null && codes.length > 0) return { kind: 'codes', codes, certain }
  if (certain !== null) return { kind: 'codes', codes: [certain], certain }
  if (words === null || codes === null || words.length === 0) return { kind: 'other' }
  return { kind: words.some((word) => ackWord.test(word)) ? 'ack' : 'ok' }
}

function readReaction(quoted: string): Reading {
  const [, certain] = quotedCode.exec(quoted) ?? []
  if (certain !== undefined) return { kind: 'codes', codes: [certain], certain }
  const quote = lettersOf(quoted)
  return quote.length < quoteLengthMin ? { kind: 'other' } : { kind: 'reaction', quote }
}

/** Without the courtesies. Null for a question, or if it has a picture that may disapprove. */
function knownWordsOf(text: string): string[] | null {
  const spelled = text.replace(new RegExp(`${approval}|\\bO\\.K\\b`, 'gu'), ' OK ')
  if (/[?¿؟\p{So}\p{Extended_Pictographic}]/u.test(spelled)) return null
  return ` ${spelled.replace(/[^\p{L}\d]+/gu, ' ')} `.replace(courtesies, '').split(' ').filter(Boolean)
}

/** Null if some word cannot be a code. A single code may have spaces in it, as in `K7 QX`. */
function codesAmong(words: readonly string[]): string[] | null {
  if (codeAlone.test(words.join(''))) return [words.join('')]
  const codes = words.map((word) => word.replace(joinedToCode, ''))
  return codes.length <= codesMax && codes.every((one) => codeAlone.test(one)) ? [...new Set(codes)] : null
}

/** The codes to look up. */
export const codesIn = (reading: Reading): string[] =>
  reading.kind === 'codes' ? [...new Set([...reading.codes, reading.certain ?? []].flat())] : []

/** The code that a reply was meant to give. Without a digit, it is more likely a word, as in `ack done`. */
export function meantCodeOf(reading: Reading): string | null {
  if (reading.kind !== 'codes') return null
  const { certain, codes } = reading
  const meant = certain ?? (codes.length === 1 ? codes.join() : '')
  return /\d/.test(meant) || (certain !== null && isInAlphabet(certain)) ? meant : null
}
