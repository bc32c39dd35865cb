import { expect, test } from 'vitest'
import { systemRuntime } from '../../../common/runtime.ts'
import { agreedKey, createBoxKeyPair, decrypt, encrypt } from '../../../common/wire/secret-box.ts'

const key = Buffer.alloc(32, 7)
const box = encrypt(key, 'pässword', ['acme', 'secret-1'], systemRuntime)

test('a box opens with its key and names', () => {
  expect(decrypt(key, box, ['acme', 'secret-1'])).toBe('pässword')
  expect(encrypt(key, 'pässword', ['acme', 'secret-1'], systemRuntime)).not.toEqual(box)
})

test.each([
  ['another key', Buffer.alloc(32, 8), box, ['acme', 'secret-1']],
  ['another name', key, box, ['acme', 'secret-2']],
  ['the same letters in other names', key, box, ['acmes', 'ecret-1']],
  ['a byte more', key, Buffer.concat([box, Buffer.from('x')]), ['acme', 'secret-1']],
  ['a cut end', key, box.subarray(0, 20), ['acme', 'secret-1']],
])('a box does not open with %s', (_, otherKey, otherBox, names) => {
  expect(() => decrypt(otherKey, otherBox, names)).toThrow(
    expect.objectContaining({ code: 'SECRET_UNREADABLE' }),
  )
})

test('two parties agree on a key that a third does not have', () => {
  const one = createBoxKeyPair()
  const other = createBoxKeyPair()
  const third = createBoxKeyPair()
  expect(agreedKey(one, other.x)).toEqual(agreedKey(other, one.x))
  expect(agreedKey(third, one.x)).not.toEqual(agreedKey(other, one.x))
})

test('a public key that gives everybody the same secret is refused', () => {
  const zero = Buffer.alloc(32).toString('base64url')
  expect(() => agreedKey(createBoxKeyPair(), zero)).toThrow(
    expect.objectContaining({ code: 'DOCUMENT_MALFORMED' }),
  )
})
