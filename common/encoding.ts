/** Decodes JSON files and bodies: UTF-8, UTF-16 from Windows, or a declared encoding. */

import { errorMessage } from './errors.ts'
import { positionAfter } from './json.ts'

/**
 * Returns the text without its byte-order mark. `declared` is a `charset`, as the Encoding Standard names it.
 * @throws Error whose message completes the sentence "THE TEXT …" and says what to do.
 */
export function decodeJson(bytes: Uint8Array, declared?: string): string {
  const encodings = encodingsOf(bytes, declared)
  for (const encoding of encodings) {
    try {
      return new TextDecoder(encoding, { fatal: true }).decode(bytes)
    } catch {}
  }
  const [encoding = 'utf-8'] = encodings
  const [before = ''] = new TextDecoder(encoding).decode(bytes).split('\ufffd')
  throw new Error(`is not ${encoding.toUpperCase()} (see ${positionAfter(before)}): save it as UTF-8`)
}

function encodingsOf([first, second]: Uint8Array, declared: string | undefined): string[] {
  if (first === 0xff && second === 0xfe) return ['utf-16le']
  if (first === 0xfe && second === 0xff) return ['utf-16be']
  // JSON begins with an ASCII character.
  if (declared === undefined) return [first === 0 ? 'utf-16be' : second === 0 ? 'utf-16le' : 'utf-8']
  const encoding = encodingNamed(declared)
  // Many clients declare ISO-8859-1 out of habit. Bytes that are valid UTF-8 almost certainly are UTF-8.
  return encoding === 'windows-1252' ? ['utf-8', encoding] : [encoding]
}

function encodingNamed(charset: string): string {
  try {
    return new TextDecoder(charset).encoding
  } catch (error) {
    throw new Error(`has an unknown charset (${errorMessage(error)}): save it as UTF-8`)
  }
}
