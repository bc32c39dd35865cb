/** Turns a file or a body into text. What is not in the expected encoding is refused, and never repaired. */

import { isAscii, isUtf8 } from 'node:buffer'
import { getEncoding } from 'encoding-sniffer/sniffer'
import { decodeStrictly } from './strict-text.ts'

/**
 * As in the Encoding Standard, a byte-order mark overrides `charset`, and is not part of the text.
 * @throws Error whose message completes the sentence "THE TEXT …" and says what to do.
 */
export function decodeText(bytes: Uint8Array, charset = 'utf-8'): string {
  const encoding = getEncoding(bytes, { transportLayerEncodingLabel: charset, defaultEncoding: 'utf-8' })
  // Some clients declare ISO-8859-1 out of habit, and no bytes are invalid in it.
  if (encoding === 'windows-1252' && !isAscii(bytes) && isUtf8(bytes))
    throw new Error(`is UTF-8, but declared as ${charset}: declare charset=utf-8`)
  return decodeStrictly(bytes, encoding)
}
