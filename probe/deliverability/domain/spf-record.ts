/** Reads the terms of an SPF record (RFC 7208 §4.6). */
import { validateTerms } from 'mailauth/lib/spf/syntax.js'
import { quoted } from './verdict.ts'

export type SpfTerm = {
  text: string
  /** Its qualifier is `+`. */
  passes: boolean
  /** A mechanism, or `redirect`. */
  kind: string
  /** The domain that it names, if any, without a prefix length. */
  target: string | undefined
}

const termsOf = (record: string): string[] =>
  record
    .split(' ')
    .filter((word) => word !== '')
    .slice(1)

/** Completes "The SPF record …". One bad term anywhere invalidates the whole record. */
export function syntaxError(record: string): string | undefined {
  const terms = termsOf(record)
  const invalid = terms.find((word) => /[^ -~]/.test(word) || validateTerms([word]) !== false)
  if (invalid !== undefined) return `has the invalid term ${quoted(invalid)}`
  return validateTerms(terms) === false ? undefined : 'has more than one redirect or exp'
}

/** The terms of a valid record that a receiver evaluates for an address that matches none, in order. */
export function evaluatedTerms(record: string): SpfTerm[] {
  const terms = termsOf(record).map((text) => {
    const [, qualifier, name = '', separator, rest = ''] = /^([-+~?]?)([^:/=]*)([:=]?)(.*)$/.exec(text) ?? []
    const target = separator === '' ? undefined : rest.replace(/(?:\/\d{1,3})?(?:\/\/\d{1,3})?$/, '')
    return {
      text,
      passes: qualifier === '' || qualifier === '+',
      kind: name.toLowerCase(),
      target: target?.replace(/\.$/, '').toLowerCase(),
      isModifier: separator === '=',
    }
  })
  const mechanisms = terms.filter(({ isModifier }) => !isModifier)
  const all = mechanisms.findIndex(({ kind }) => kind === 'all')
  // §5.1: with `all`, later mechanisms and the redirect are ignored.
  if (all >= 0) return mechanisms.slice(0, all + 1)
  return [...mechanisms, ...terms.filter(({ kind }) => kind === 'redirect')]
}

/** For terms after `all`, and unknown modifiers such as `include=`. RFC 6652 adds `ra`, `rp` and `rr`. */
export function ignoredTermRemarks(record: string): string[] {
  const evaluated = new Set(evaluatedTerms(record).map(({ text }) => text))
  const ignored = termsOf(record).filter((text) => !evaluated.has(text) && !/^(?:exp|r[apr])=/i.test(text))
  return ignored.map((text) => {
    const why = /^(?!redirect=)[^:/]*=/i.test(text)
      ? 'a mechanism is written with a colon'
      : 'they stop at "all"'
    return `Receivers ignore ${quoted(text)}, because ${why}.`
  })
}
