/** How phones send an approving reaction as an SMS, in the language of the phone. */

export const approval = '[👍👌✅✔☑❤♥🫡]'

const quoted = '[^\\p{L}\\d]*(.+)'
const beforeQuote = '(?= ?["“„«])'
/** For normalized text, which is in upper case. The first group is the quotation. */
const worded = [
  `(?:LIKED|LOVED|(?:REACTED (?:WITH )?)?${approval}\\s*(?:TO\\b|${beforeQuote}))${quoted}`,
  `(?:GEFÄLLT:|AIMÉ|A RÉAGI AVEC ${approval} À|LE GUSTA|LE ENCANTA)${beforeQuote}${quoted}`,
  `HAT MIT ${approval} AUF${quoted} REAGIERT`,
  `${beforeQuote}${quoted} EIN HERZ HINZUGEFÜGT`,
].map((pattern) => new RegExp(`^${pattern}$`, 'su'))

/** Google Messages puts the emoji between zero-width spaces, and the quotation between hair spaces. */
const marked = new RegExp(`\u200b${approval}[^\u200b]{0,2}\u200b[^\u200a]*\u200a([^\u200a]+)\u200a`, 'u')

/** The message that a reaction quotes, normalized. Undefined for any other reply. */
export function quotationIn(typed: string, normalized: (text: string) => string): string | undefined {
  const [, quotation] = marked.exec(typed) ?? []
  if (quotation !== undefined) return normalized(quotation)
  const text = normalized(typed)
  return worded.map((pattern) => pattern.exec(text)?.[1]).find((one) => one !== undefined)
}
