/** Shortens another program's words. It cuts only at spaces, so a queue ID, host or code stays whole. */
import { tidy } from '../../text/tidy.ts'

/** `550 5.1.1 <scout@acme.example>: `. Exchange writes `[…]: `, sendmail `<…>... `. */
const echoedAddress = /(?<=\b[45]\d\d[ -](?:\d\.\d+\.\d+ )?)[<[][^\s@]+@\S+?[>\]](?::|\.{3})? (?=\S)/g
/** Postfix's prefix to the reason. It is removed only if a reason follows. */
const preamble = /(?:Recipient address rejected:|Service unavailable;|<DATA>: Data command rejected:) (?=\S)/g
/** These keep their first word, or `Domain not found` would seem to be about the recipient. */
const otherPreamble = /(?:<\S+>: )?\b(Sender|Client|Helo) (?:address|host|command) rejected: /g

const status = /^[45]\d\d(?:[ -]#?\d\.\d+\.\d+)?(?= )/
const acceptance = /^2\d\d\b/
/** Postfix, Exim and Exchange. */
const queueId = /\b(?:queued as |id=|InternalId=)[^\s,;\])]+/i

/** No SMS has room for more. */
const lengthMax = 180
/** Fewer words, or one of these at the end, leave the reader guessing. */
const wordsMin = 3
const dangling =
  / (?:a|an|the|as|at|by|for|from|in|of|on|to|with|using|and|or|is|has|was|that|[^\p{L}\d]+)$/iu
const openBracket = /\([^)]*$/

/** The beginnings of a text that end with a word, longest first, each with `...`. */
export function beginningsOf(text: string): string[] {
  const words = text.slice(0, lengthMax).split(' ')
  return words
    .map((_, count) => words.slice(0, count).join(' '))
    .slice(wordsMin)
    .filter((beginning) => !dangling.test(beginning) && !openBracket.test(beginning))
    .map((beginning) => `${beginning.replace(/[,.;:]+$/, '')}...`)
    .toReversed()
}

/** A response of several lines repeats its code on each. */
function withOneCode(response: string): string {
  const code = /^(\d{3})-(\d\.\d+\.\d+ )?/.exec(response)
  if (code === null) return response
  const [start, basic, enhanced = ''] = code
  const rest = response.slice(start.length).replaceAll(new RegExp(` ${basic}[ -]${enhanced}`, 'g'), ' ')
  return `${basic} ${enhanced}${rest}`
}

/** The fullest first. */
export function quotesOf(response: string): string[] {
  const whole = withOneCode(tidy(response)).replace(echoedAddress, '')
  if (whole === '') return []
  // Of an acceptance, only the ID helps to find the message.
  if (acceptance.test(whole)) return [whole, ...(queueId.exec(whole) ?? [])]
  const plain = whole.replace(preamble, '').replace(otherPreamble, '$1: ')
  const code = status.exec(plain)?.[0]
  if (code === undefined) return [whole, plain, ...beginningsOf(plain)]
  const reason = plain.slice(code.length + 1)
  return [whole, plain, reason, ...beginningsOf(reason).map((beginning) => `${code} ${beginning}`), code]
}
