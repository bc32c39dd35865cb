/** Prepares untrusted text for a message. */

/**
 * The text on one line, without characters that a phone does not show. Two invisible characters that join
 * letters, as in Persian and in emoji, stay.
 */
export const onOneLine = (text: string): string =>
  text
    .toWellFormed()
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .replaceAll(/(?![\u200c\u200d])\p{Cf}/gu, '')

export const tidy = (text: string): string => onOneLine(text).trim()

const segmenter = new Intl.Segmenter('en')

/** Splits into graphemes, so that a visible character is never cut in half. ASCII skips the slow way. */
export const characters = (text: string): string[] =>
  /^[ -~]*$/.test(text) ? [...text] : Array.from(segmenter.segment(text), ({ segment }) => segment)

/** As much of the beginning as fits, with `..` to show that it was cut. It is not for an SMS. */
export function cutTo(text: string, room: number): string {
  if (text.length <= room) return text
  if (room < 2) return ''
  let kept = ''
  let left = room - 2
  for (const character of characters(text)) {
    left -= character.length
    if (left < 0) break
    kept += character
  }
  return `${kept.replace(/[\s,.;:]*(\(\w{0,3})?$/, '')}..`
}
