/** Long patterns as lists of short ones, which a person can read and extend. */

/** Matches whatever one of these sources does, in capitals or not. */
export const anyOf = (...sources: readonly string[]): RegExp => new RegExp(sources.join('|'), 'i')

/** One word of each list, at most `gapMax` characters apart. */
export const textInTurn = (gapMax: number, ...lists: readonly string[]): RegExp =>
  new RegExp(lists.map((text) => `\\b(?:${text})\\b`).join(`.{0,${gapMax}}`), 'i')
