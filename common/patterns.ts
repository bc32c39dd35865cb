/** Builds long patterns from lists of short ones, which are easier to read and extend. */

export const anyOf = (...sources: readonly string[]): RegExp => new RegExp(sources.join('|'), 'i')

/** Matches one word from each list, in order, at most `gapMax` characters apart. */
export const wordsInOrder = (gapMax: number, ...lists: readonly string[]): RegExp =>
  new RegExp(lists.map((text) => `\\b(?:${text})\\b`).join(`.{0,${gapMax}}`), 'i')
