/**
 * Shortens a name, as a last resort. Names of a customer's monitors often begin or end alike, or differ
 * only in the middle, as in "Acme Melbourne mail" and "Acme Sydney mail". So long words lose letters from
 * their middle, and every word, number and host stays.
 */
import { characters } from '../../text/tidy.ts'

const word = /[\p{L}\p{M}]+/gu
const hostOrCode = /\S[.@]\S|\d/
/** `Mel'e`: with fewer letters, too many words look alike. */
const wordLengths = [20, 14, 10, 8, 7, 6, 5]

/** Longest first. */
export const contractionsOf = (name: string): string[] =>
  wordLengths.map((length) =>
    name.replaceAll(/\S+/g, (token) =>
      hostOrCode.test(token) ? token : token.replaceAll(word, (letters) => contract(letters, length)),
    ),
  )

/** As in "Int'l": the beginning, and the last letter or two. */
function contract(letters: string, length: number): string {
  if (letters.length <= length) return letters
  const all = characters(letters)
  if (all.length <= length) return letters
  const end = length > 5 ? 2 : 1
  return `${all.slice(0, length - 1 - end).join('')}'${all.slice(-end).join('')}`
}

/** For a name that fills an SMS: without more and more of its middle, by words for as long as that helps. */
export const remnantsOf = (name: string): string[] => [
  ...withoutMiddle(name.split(' '), ' '),
  ...withoutMiddle(characters(name), ''),
]

const withoutMiddle = (all: readonly string[], between: string): string[] =>
  all
    .map((_, kept) => [
      ...all.slice(0, Math.ceil(kept / 2)),
      '...',
      ...all.slice(all.length - Math.floor(kept / 2)),
    ])
    .slice(1)
    .map((kept) => kept.join(between))
    .toReversed()
