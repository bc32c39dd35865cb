/** Reads a JSON settings file, in the encodings that editors use. All errors are CONFIG_INVALID. */

import { readFileSync } from 'node:fs'
import { errorMessage, MailscoutError } from '../common/errors.ts'
import { parseJson } from '../common/json.ts'
import { decodeStrictly } from '../common/strict-text.ts'

/** Room for the longest list of addresses. */
const configMiBMax = 16

export function readSettingsText(path: string): string {
  let bytes: Uint8Array
  try {
    bytes = readFileSync(path)
  } catch (error) {
    throw new MailscoutError(
      'CONFIG_INVALID',
      `The configuration ${path} cannot be read: ${errorMessage(error)}`,
    )
  }
  try {
    return decodeStrictly(bytes, encodingOf(bytes))
  } catch (error) {
    throw new MailscoutError('CONFIG_INVALID', `${path} ${errorMessage(error)}`)
  }
}

/** PowerShell writes UTF-16. It begins with a byte-order mark, or with an ASCII character in two bytes. */
function encodingOf([first, second]: Uint8Array): string {
  if (first === 0xff || second === 0) return 'utf-16le'
  return first === 0xfe || first === 0 ? 'utf-16be' : 'utf-8'
}

export function readObject(text: string, path: string): Record<string, unknown> {
  let value: unknown
  try {
    value = text.length > configMiBMax * 1024 * 1024 ? undefined : parseJson(text)
  } catch (error) {
    throw new MailscoutError('CONFIG_INVALID', `${path} is not JSON: ${errorMessage(error)}`)
  }
  if (isObject(value)) return value
  throw new MailscoutError(
    'CONFIG_INVALID',
    `${path} must contain one JSON object of at most ${configMiBMax} MiB.`,
  )
}

export function refuseErrors(errors: readonly string[], path: string): void {
  if (errors.length > 0)
    throw new MailscoutError(
      'CONFIG_INVALID',
      `${path} has ${errors.length} error(s):\n  ${errors.join('\n  ')}`,
    )
}

export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
