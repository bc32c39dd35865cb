/**
 * Shortens a name. Names of a customer's monitors often begin or end alike, or differ only in the middle, as
 * in "Acme Melbourne mail" and "Acme Sydney mail". So long words lose letters from their middle, and every
 * word and number stays.
 */
import { type Alphabet, characters } from './room.ts'

const word = /[\p{L}\p{M}]+/gu
/** `Mel'e`: with fewer letters, too many words look alike. */
const leastLetters = 5

/** The shortest form that is still distinguishable from other names. */
export const shortestName = (name: string): string => contractAll(name, leastLetters)

export function shortenName(name: string, room: number, { size }: Pick<Alphabet, 'size'>): string {
  if (size(name) <= room) return name
  const longest = Math.max(0, ...Array.from(name.matchAll(word), ([letters]) => characters(letters).length))
  for (let length = longest - 1; length >= leastLetters; length--) {
    const shortened = contractAll(name, length)
    if (size(shortened) <= room) return shortened
  }
  return cutMiddle(name, room, size)
}

const contractAll = (name: string, length: number): string =>
  name.replaceAll(word, (letters) => contract(letters, length))

/** As in "Int'l": the beginning, and the last letter or two. */
function contract(letters: string, length: number): string {
  const all = characters(letters)
  if (all.length <= length) return letters
  const end = length > leastLetters ? 2 : 1
  return `${all.slice(0, length - 1 - end).join('')}'${all.slice(-end).join('')}`
}

function cutMiddle(text: string, room: number, size: Alphabet['size']): string {
  const all = characters(text)
  for (let kept = all.length - 1; kept > 0; kept--) {
    const begin = all.slice(0, Math.ceil(kept / 2))
    const end = all.slice(all.length - Math.floor(kept / 2))
    const cut = `${begin.join('')}..${end.join('')}`
    if (size(cut) <= room) return cut
  }
  return ''
}
