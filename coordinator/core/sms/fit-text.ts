/**
 * Fits an alert into an SMS. If it is too long, drops filler words first, then the ends of causes and lists,
 * then letters of long names, then the link. Facts and the incident code are never cut.
 */

import { type Alphabet, alphabetFor, cutEnd, tidy } from './room.ts'
import { shortenName, shortestName } from './short-name.ts'

/**
 * `brief`: the same in fewer words. `keeps`: the piece's minimum size, and the size that it gets before later
 * pieces get more than their minimum.
 */
export type Piece = {
  text: string
  brief?: string
  /** A finished SMS is cut only between its first `time` and its `code` (additions.ts). */
  role?: 'time' | 'code'
  keeps?: readonly [number, number]
  shorten?: (text: string, room: number, alphabet: Alphabet) => string
}

/** An SMS, and how many characters at each end must survive when something is added to it. */
export type SmsText = { text: string; headLength: number; tailLength: number; markLength: number }

export const fixed = (text: string, brief = text): Piece => ({ text, brief })
/** A piece that ends with a time. */
export const timed = (text: string, brief = text): Piece => ({ text, brief, role: 'time' })
export function nameOf({ monitor_name }: { monitor_name: string }): Piece {
  const text = tidy(monitor_name)
  return { text, keeps: [Math.min(shortestName(text).length, 60), 50], shorten: shortenName }
}

/** `550 5.1.1 <scout@acme.example>: `. Exchange writes `[…]: `, sendmail `<…>... `. */
const echoedAddress = /(?<=\b[45]\d\d[ -](?:\d\.\d+\.\d+ )?)[<[][^\s@]+@\S+?[>\]](?::|\.{3})? (?=[^(])/g
/** Postfix's prefix to the reason. It is removed only if a reason follows. */
const preamble = /\b(?:Recipient address rejected:|Service unavailable;) (?=[^(])/g
/** These keep their first word, or `Domain not found` would seem to be about the recipient. */
const otherPreamble = /(?:<\S+>: )?\b(Sender|Client|Helo) (?:address|host|command) rejected: /g

/** A cause begins with what happened, followed by the mail server's response. */
export function causeOf({ cause, brief_cause }: { cause: string; brief_cause?: string | undefined }): Piece {
  const text = tidy(cause).replace(echoedAddress, '')
  // A diagnosis is worth more than the locations and the other monitors.
  if (brief_cause) return { text, brief: tidy(brief_cause).replace(echoedAddress, ''), keeps: [36, 90] }
  return { text, brief: text.replace(preamble, '').replace(otherPreamble, '$1: '), keeps: [24, 36] }
}
/** A list, usually of regions. `lead` is the text before it, which the brief form drops. */
export const labeledList = (lead: string, who: string): Piece => ({
  text: `${lead}${tidy(who)}`,
  brief: ` (${tidy(who)})`,
  keeps: [0, 13],
  shorten: cutList,
})
export const codeOf = ({ code }: { code: string }): Piece => ({ text: `. Code ${code}`, role: 'code' })
/** In an alert that the recipient should acknowledge. */
export const codeToAcknowledge = ({ code }: { code: string }): Piece => ({
  text: `. Ack Code ${code}`,
  role: 'code',
})

/** ` (eu-central, us-ea..)` */
function cutList(text: string, room: number, alphabet: Alphabet): string {
  if (alphabet.size(text) <= room) return text
  const least = ' (eu..)'.length
  return room < least ? '' : `${cutEnd(text, room - 1, alphabet)})`
}

/** `linkRoom`: how much to leave free for a link, if the facts allow it. */
export function compose(parts: readonly (Piece | string)[], linkRoom = 0): SmsText {
  const pieces = parts.map((part) => (typeof part === 'string' ? fixed(part) : part))
  const alphabet = alphabetFor(pieces.map(({ text }) => text))
  const written = pieces.map((piece): WrittenPiece => {
    const text = alphabet.write(piece.text)
    return { ...piece, text, brief: piece.brief === undefined ? text : alphabet.write(piece.brief) }
  })
  const least = allocate(written, alphabet, 0).reduce((sum, size) => sum + size, 0)
  const room = least <= alphabet.max - linkRoom ? alphabet.max - linkRoom : alphabet.max
  const whole = written.map(({ text }) => text)
  const texts = alphabet.size(whole.join('')) <= room ? whole : cut(written, alphabet, room)
  const head = texts.slice(0, pieces.findIndex(({ role }) => role === 'time') + 1)
  const tail = pieces.at(-1)?.role === 'code' ? texts.slice(-1) : []
  return {
    text: texts.join(''),
    headLength: head.join('').length,
    tailLength: tail.join('').length,
    markLength: 0,
  }
}

type WrittenPiece = Piece & { brief: string }

const cut = (pieces: readonly WrittenPiece[], alphabet: Alphabet, room: number): string[] => {
  const sizes = allocate(pieces, alphabet, room)
  return pieces.map(({ brief, shorten = cutEnd }, index) => shorten(brief, sizes[index] ?? 0, alphabet))
}

/** The size of each piece. Every piece gets its minimum first, and then earlier pieces take precedence. */
function allocate(pieces: readonly WrittenPiece[], { size }: Alphabet, room: number): number[] {
  const wanted = (level: 0 | 1 | 2) =>
    pieces.map(({ brief, keeps }) => Math.min(size(brief), keeps?.at(level) ?? Number.POSITIVE_INFINITY))
  const given = wanted(0)
  let left = room - given.reduce((sum, size) => sum + size, 0)
  for (const level of [1, 2] as const) {
    for (const [index, size] of wanted(level).entries()) {
      const more = Math.max(0, Math.min(size - (given[index] ?? 0), left))
      given[index] = (given[index] ?? 0) + more
      left -= more
    }
  }
  return given
}
