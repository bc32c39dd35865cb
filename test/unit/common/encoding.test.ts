import { describe, expect, test } from 'vitest'
import { decodeText } from '../../../common/encoding.ts'

const text = '{"name":"Zürich €"}'
const utf16be = Buffer.from(text, 'utf16le').swap16()
/** Windows-1252 has the euro sign at 0x80, where ISO-8859-1 has no printable character. */
const windows = Buffer.from(text.replace('€', '\u0080'), 'latin1')
const mark = (bytes: Buffer, ...first: number[]) => Buffer.concat([Buffer.from(first), bytes])

describe('a text is read in its actual encoding', () => {
  test.each<[string, Buffer, string?]>([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a mark', mark(Buffer.from(text), 0xef, 0xbb, 0xbf)],
    ['UTF-16 as Windows writes it', mark(Buffer.from(text, 'utf16le'), 0xff, 0xfe)],
    ['UTF-16 the other way round', mark(utf16be, 0xfe, 0xff)],
    ['what is declared', windows, 'windows-1252'],
    ['the same by its older name', windows, 'ISO-8859-1'],
    ['UTF-8 that is declared', Buffer.from(text), 'UTF-8'],
  ])('%s', (_, bytes, declared) => {
    expect(decodeText(bytes, declared)).toBe(text)
  })
})

test.each<[string, Buffer, string | undefined, string]>([
  [
    'bytes of an older encoding',
    windows,
    undefined,
    'is not UTF-8 (see line 1, column 11): save it as UTF-8',
  ],
  ['the same, declared as UTF-8', windows, 'utf-8', 'is not UTF-8'],
  [
    'the same on a line of its own',
    Buffer.from('{\r\n  "name": "Zürich"', 'latin1'),
    undefined,
    'is not UTF-8 (see line 2, column 13): save it as UTF-8',
  ],
  ['half a character', Buffer.from('"é').subarray(0, 2), undefined, 'is not UTF-8'],
  ['an encoding that nobody knows', windows, 'klingon', 'is not UTF-8'],
  ['UTF-16 without a mark', Buffer.from('{}', 'utf16le'), undefined, 'is not UTF-8 (see line 1, column 2)'],
  ['UTF-8 that is declared as something else', Buffer.from(text), 'iso-8859-1', 'declare charset=utf-8'],
])('%s: the cause is named', (_, bytes, declared, message) => {
  expect(() => decodeText(bytes, declared)).toThrow(message)
})
