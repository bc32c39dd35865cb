/** What a person searches for, as typed or pasted from a mail, an SMS or a table. */

/**
 * Characters that stand around an address in a text and belong to no name, and characters that nobody sees.
 */
const around = /^[\s<>()[\]{}"'`“”„‘’«»,;:!?.#]+|[\s<>()[\]{}"'`“”„‘’«»,;:!?.]+$/g
const invisible = /\p{Cf}/gu

/** More words would narrow the search no further. */
const wordsMax = 10

/**
 * ` <Scout@Example.com.> K7QX` becomes `scout@example.com` and `k7qx`. A monitor is found if it has each of
 * them.
 */
export const searchWords = (text: string): string[] =>
  text
    .normalize('NFC')
    .replaceAll(invisible, '')
    .toLowerCase()
    .split(/\s+/)
    .map((word) => word.replaceAll(around, '').replace(/^mailto:/, ''))
    .filter((word) => word !== '')
    .slice(0, wordsMax)
