/** Where the link in an SMS points, and how much room the text leaves for it. */
import { expect, test } from 'vitest'
import { linkRoom, urlForPhones } from '../../../coordinator/flow/notifications/phone-link.ts'

test.each([
  ['https://scout.example', 'http', true],
  ['http://192.168.1.20:8080', 'http', true],
  ['http://localhost:8080', 'http', false],
  ['http://127.0.0.1:8080', 'http', false],
  ['http://[::1]:8080', 'http', false],
  ['http://localhost:8080', 'console', true],
])('%s is usable as an SMS link with a gateway of kind %s: %s', (publicUrl, kind, isOne) => {
  expect(urlForPhones({ publicUrl, settings: { gateways: [{ kind: 'console' }, { kind }] } })).toBe(
    isOne ? publicUrl : null,
  )
})

test('a text leaves room for the link, if there is one', () => {
  const settings = { gateways: [] }
  expect(linkRoom({ publicUrl: 'https://scout.example', settings })).toBe(
    ' https://scout.example/a/0123456789abc'.length,
  )
  expect(linkRoom({ publicUrl: null, settings })).toBe(0)
})
