/** The code by which a person names an incident, a fault or a drill. */

/** Letters and digits that are hard to confuse on the phone. */
const alphabet = 'ABCDEFGHJKLMNPQRTUVWXYZ2346789'
export const codeLength = 4

export const isInAlphabet = (text: string): boolean => [...text].every((letter) => alphabet.includes(letter))

export const codeFrom = (bytes: ArrayLike<number>): string =>
  Array.from(bytes, (byte) => alphabet[byte % alphabet.length]).join('')

/** The end of an id is random. */
export const codeOfId = (id: string): string =>
  codeFrom((id.slice(-2 * codeLength).match(/../g) ?? []).map((hex) => Number.parseInt(hex, 16)))

/** No other code has a 5, so the answer to a drill can never acknowledge a real alert. */
export const drillCodeOf = (id: string): string => `5${codeOfId(id).slice(1)}`
