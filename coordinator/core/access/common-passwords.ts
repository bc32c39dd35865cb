/**
 * Recognizes common passwords. Few on such a list are long enough to be accepted anyway, so this also finds
 * the usual ways to lengthen one.
 */

/** More digits and symbols than a year and some punctuation are hard to guess by themselves. */
const paddingLengthMax = 6

const lookAlikes: Record<string, string> = {
  '@': 'a',
  4: 'a',
  3: 'e',
  1: 'i',
  '!': 'i',
  0: 'o',
  $: 's',
  5: 's',
}

/** `password` and the entries of `common` are in lowercase. */
export function isCommonPassword(password: string, common: ReadonlySet<string>): boolean {
  const isListed = (text: string) => common.has(text) || common.has(withLetters(text))
  const [, word = '', number = ''] = /^(\p{L}+)\P{L}??(\d+)\P{L}?$/u.exec(password) ?? []
  if (common.has(word) && common.has(number)) return true
  return withoutPadding(password).some((stem) => isListed(stem) || isListed(withoutRepeats(stem)))
}

const withLetters = (text: string): string => [...text].map((sign) => lookAlikes[sign] ?? sign).join('')

const withoutRepeats = (text: string): string => text.replace(/^(.+?)\1+$/, '$1')

/** The password itself, and all that remain when a few digits and symbols are taken from its ends. */
function withoutPadding(password: string): string[] {
  const stems: string[] = []
  for (let before = 0; before <= paddingLengthMax; before++)
    for (let after = 0; before + after <= paddingLengthMax; after++) {
      const end = password.length - after
      const padding = password.slice(0, before) + password.slice(end)
      if (!/\p{L}/u.test(padding)) stems.push(password.slice(before, end))
    }
  return stems
}
