/**
 * Parses numbers written with units or prefixes, for the API and the dashboard's forms. Unparsable text is
 * returned unchanged, for the schema to reject.
 */
export const unitSeconds = { d: 86_400, h: 3600, min: 60, s: 1 }
const durationPart =
  /(\d+(?:[.,]\d{1,2})?)\s*(d(?:ays?)?|h(?:ours?|rs?)?|m(?:in(?:ute)?s?)?|s(?:ec(?:ond)?s?)?)(?![a-z])/g

const plain = (typed: string): string => typed.normalize('NFKC').toLowerCase().trim()

/** Returns seconds. A unit is required, because a bare 20 could mean minutes. */
export function readDuration(typed: string): number | string {
  const text = withLastUnit(plain(typed))
  if (text === '0') return 0
  if (text === '' || text.replace(durationPart, '').trim() !== '') return typed
  const lengthOf = (word: string) =>
    Object.entries(unitSeconds).find(([unit]) => unit[0] === word[0])?.[1] ?? 0
  const parts = [...text.matchAll(durationPart)].map(
    ([, count = '', word = '']) => Number(count.replace(',', '.')) * lengthOf(word),
  )
  return Math.round(parts.reduce((sum, part) => sum + part, 0))
}

/** Completes `1h30` to `1h30min`. `1h90` and `1.5h30` are probably typos, and are left unchanged. */
function withLastUnit(text: string): string {
  const [, unit, last] = /(?<![\d.,])\d+\s*([dhm])[a-z]*\s*(\d\d?)$/.exec(text) ?? []
  if (unit === undefined || Number(last) >= (unit === 'd' ? 24 : 60)) return text
  return text + (unit === 'd' ? 'h' : unit === 'h' ? 'min' : 's')
}

/** `AS24940`, as whois and hosting providers write it. */
export function readAsn(typed: string): number | string {
  const digits = /^asn? ?(\d{1,10})$/.exec(plain(typed))?.[1]
  return digits === undefined ? typed : Number(digits)
}

/** `99.9`, `99,9` or `99.9 %`. */
export function readPercent(typed: string): number | string {
  const digits = /^(\d+(?:[.,]\d+)?) ?%?$/.exec(plain(typed))?.[1]
  return digits === undefined ? typed : Number(digits.replace(',', '.'))
}
