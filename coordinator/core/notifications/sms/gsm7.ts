/** The GSM 7-bit alphabet (3GPP TS 23.038), 160 septets per SMS, and substitutes for other characters. */

const basic = new Set(
  '@£$¥èéùìòÇ\nØø\rÅåΔ_ΦΓΛΩΠΨΣΘΞÆæßÉ !"#¤%&\'()*+,-./0123456789:;<=>?' +
    '¡ABCDEFGHIJKLMNOPQRSTUVWXYZÄÖÑÜ§¿abcdefghijklmnopqrstuvwxyzäöñüà',
)
const extended = new Set('^{}\\[~]|€')

/** How many septets the text needs; null: it has a character outside the alphabet. */
export function septets(text: string): number | null {
  let count = 0
  for (const character of text) {
    if (basic.has(character)) count += 1
    else if (extended.has(character)) count += 2
    else return null
  }
  return count
}

/** Replacements for characters that Unicode decomposition does not map to the alphabet. */
const equivalents: readonly [RegExp, string][] = [
  [/[\p{Pd}−⁃]/u, '-'],
  [/[‘’‚‛′‹›`´ʼ]/u, "'"],
  [/[“”„‟″«»]/u, '"'],
  [/[•‣·∙]/u, '*'],
  [/[⁄∕]/u, '/'],
  [/×/u, 'x'],
  [/→/u, '->'],
  [/\p{Cf}/u, ''],
  // A character that was unreadable at its source. No other alphabet has it either.
  [/\ufffd/u, '?'],
]
const letters: Record<string, string> = {
  Ł: 'L',
  ł: 'l',
  Đ: 'D',
  đ: 'd',
  Ð: 'D',
  ð: 'd',
  Ħ: 'H',
  ħ: 'h',
  ı: 'i',
  ĸ: 'k',
  Ŧ: 'T',
  ŧ: 't',
  Œ: 'OE',
  œ: 'oe',
  Þ: 'Th',
  þ: 'th',
  ẞ: 'SS',
  Ŋ: 'Ng',
  ŋ: 'ng',
}

const equivalentOf = (character: string): string =>
  letters[character] ?? equivalents.find(([sign]) => sign.test(character))?.[1] ?? character

/** Converts text to the alphabet, dropping accents that it lacks. Null if a character has no equivalent. */
export function toGsm7(text: string): string | null {
  if (/^[ -_a-~]*$/.test(text)) return text
  let plain = ''
  for (const character of text.normalize('NFC')) {
    if (septets(character) !== null) plain += character
    else
      plain += Array.from(
        equivalentOf(character).normalize('NFKD').replaceAll(/\p{M}/gu, ''),
        equivalentOf,
      ).join('')
  }
  return septets(plain) === null ? null : plain
}
