/** Patterns for a blocklist's answers, as in Postfix's `reject_rbl_client`: `127.0.0.[2..4;9]`. */

type Range = [from: number, to: number]

const octet = String.raw`(\d{1,3}|\[\d{1,3}(?:\.\.\d{1,3})?(?:;\d{1,3}(?:\.\.\d{1,3})?)*\])`
const syntax = new RegExp(String.raw`^(127)\.${octet}\.${octet}\.${octet}$`)

export const patternCharsMax = 300

const rangesOf = (text: string): Range[] =>
  [...text.matchAll(/(\d+)(?:\.\.(\d+))?/g)].map(([, from, to = from]) => [Number(from), Number(to)])

/** For each pattern, the ranges of its four octets, or none if it is malformed. */
const parse = (patterns: string): Range[][][] =>
  patterns
    .replace(/\[[^\]]*\]/g, (set) => set.replace(/\s*[,;]\s*/g, ';'))
    .split(/[\s,;]+(?![^[]*\])/)
    .filter((pattern) => pattern !== '')
    .map((pattern) => (syntax.exec(pattern) ?? []).slice(1).map(rangesOf))

/** Completes the error message "The codes …". Undefined if they are valid. */
export function patternError(patterns: string): string | undefined {
  const parsed = patterns.length > patternCharsMax ? [] : parse(patterns)
  const isValid = (octets: Range[][]) =>
    octets.length > 0 && octets.flat().every(([from, to]) => from <= to && to < 256)
  if (parsed.length > 0 && parsed.every(isValid)) return undefined
  return 'must be addresses that start with 127, like 127.0.0.2 or 127.0.0.[4..7;10]'
}

export const matchesPatterns = (code: string, patterns: string): boolean =>
  parse(patterns).some((octets) =>
    code
      .split('.')
      .map(Number)
      .every((value, at) => octets[at]?.some(([from, to]) => from <= value && value <= to)),
  )
