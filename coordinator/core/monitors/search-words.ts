/** Splits a search query into words. It may be pasted from an e-mail, an SMS or a table. */

/** Punctuation that surrounds an address in running text, and invisible characters. */
const around = /^[\s<>()[\]{}"'`“”„‘’«»,;:!?.#]+|[\s<>()[\]{}"'`“”„‘’«»,;:!?.]+$/g
const invisible = /\p{Cf}/gu

/** More words would narrow the search no further. */
const wordsMax = 10

/** ` <Scout@Example.com.> K7QX` becomes `scout@example.com` and `k7qx`. A match must contain each. */
export const searchWords = (text: string): string[] =>
  text
    .normalize('NFC')
    .replaceAll(invisible, '')
    .toLowerCase()
    .split(/\s+/)
    .map((word) => word.replaceAll(around, '').replace(/^mailto:/, ''))
    .filter((word) => word !== '')
    .slice(0, wordsMax)

/** How many ids one request can filter by. More would exceed the API's limit on the length of a text. */
export const filterIdsMax = 25
