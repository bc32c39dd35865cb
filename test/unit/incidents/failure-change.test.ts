import { expect, test } from 'vitest'
import { failureKey, hasChanged } from '../../../coordinator/core/incidents/failure-change.ts'
import { isUnknownAddress } from '../../../coordinator/core/incidents/unknown-address.ts'

const keyOf = (server_words: string) => failureKey({ outcome: 'deferred', detail: { server_words } })

test('ids, hosts and times in a response make no other failure, but its words do', () => {
  expect(keyOf('451 4.3.0 Try later [mx7.example 2026-11-23T10:00 4F1A2]')).toBe(
    keyOf('451 4.3.0 Try later [mx2.example 2026-11-23T10:05 99B0C]'),
  )
  expect(keyOf('* BYE disk full')).not.toBe(keyOf('* BYE too many connections'))
})

test('a cause stands while one location still shows it, or too few fail', () => {
  expect(hasChanged('a', ['b', 'b', 'a'], 2)).toBe(false)
  expect(hasChanged('a', ['b'], 2)).toBe(false)
  expect(hasChanged('a', ['b', 'c'], 2)).toBe(true)
})

test.each([
  ['550 5.1.1 Not here', true],
  ['550 5.1.10 RESOLVER.ADR.RecipientNotFound', true],
  ['550 5.4.1 Recipient address rejected: Access denied', true],
  ['550 Unrouteable address', true],
  ['550 User unknown', true],
  ['550 unknown local part', true],
  ['550 5.7.1 No such user!', true],
  ['550 Mailbox not found', true],
  ['554 5.7.1 Invalid-Recipient', true],
  ['552 5.1.1 Recipient overquota', false],
  ['550 5.1.1 Sender address rejected: User unknown', false],
  ['556 5.1.10 Domain has a null MX', false],
  ['554 5.7.1 Relay access denied', false],
])('%s is about an unknown address: %s', (response, is) => expect(isUnknownAddress(response)).toBe(is))
