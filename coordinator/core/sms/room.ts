/**
 * The size limit of an alert: one SMS in the GSM alphabet. A text with a character that has no equivalent
 * there is sent as UCS-2, in which an SMS holds 70 characters, or 67 as part of a longer message. Three such
 * parts are allowed, to hold the same text.
 */
import { septets, toGsm7 } from './gsm7.ts'

export type Alphabet = {
  write(text: string): string
  size(text: string): number
  max: number
}

const gsm7: Alphabet = {
  write: (text) => toGsm7(text) ?? text,
  size: (text) => septets(text) ?? text.length,
  max: 160,
}
const ucs2: Alphabet = { write: (text) => text, size: (text) => text.length, max: 3 * 67 }

export const alphabetFor = (texts: readonly string[]): Alphabet =>
  texts.some((text) => toGsm7(text) === null) ? ucs2 : gsm7

/**
 * The text on one line, without characters that a phone does not show. Two invisible characters that join
 * letters, as in Persian and in emoji, stay.
 */
export const tidy = (text: string): string =>
  text
    .toWellFormed()
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .replaceAll(/(?![\u200c\u200d])\p{Cf}/gu, '')
    .trim()

const segmenter = new Intl.Segmenter('en')

/** Splits into graphemes, so that a visible character is never cut in half. ASCII skips the slow way. */
export const characters = (text: string): string[] =>
  /^[ -~]*$/.test(text) ? [...text] : Array.from(segmenter.segment(text), ({ segment }) => segment)

/** As much of the beginning as fits, with `..` to show that it was cut. */
export function cutEnd(text: string, room: number, { size }: Pick<Alphabet, 'size'>): string {
  if (size(text) <= room) return text
  if (room < 2) return ''
  let kept = ''
  let left = room - 2
  for (const character of characters(text)) {
    left -= size(character)
    if (left < 0) break
    kept += character
  }
  return `${kept.replace(/[\s,.;:]*(\(\w{0,3})?$/, '')}..`
}
