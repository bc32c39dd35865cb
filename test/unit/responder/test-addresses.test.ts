/** Which addresses get a reply, however many there are. */
import { describe, expect, test } from 'vitest'
import { isRecipient } from '../../../common/mail/headers.ts'
import { recipientHash } from '../../../common/mail/token.ts'
import { parseResponderConfig } from '../../../responder/config.ts'
import { decide } from '../../../responder/decide.ts'
import { limitFindings } from '../../../responder/doctor/self-check.ts'
import { addressesMax } from '../../../responder/test-addresses.ts'
import { makeTestMail, makeToken, nowMs, root, target } from '../../support/responder/mails.ts'

const parse = (settings: object) =>
  parseResponderConfig(
    JSON.stringify({ root_keys: [root.x], return_domains: ['probe.example'], ...settings }),
  )
const many = (count: number) => Array.from({ length: count }, (_, at) => `scout@customer-${at}.example`)

function outcome(settings: object, { address = target, shown = address, replies = 1 }: Arrival = {}) {
  const decision = decide({
    raw: Buffer.from(makeTestMail(makeToken({ rcpt: recipientHash(address) }), shown)),
    delivery: { recipients: ['responder@mailscout.invalid'] },
    receivedAtMs: nowMs,
    answerId: '019ab0c0-1111-7000-8000-000000000001',
    config: parse(settings),
    memory: {
      firstStamp: (_, stampMs) => stampMs,
      countAnswer: (name) => (name.includes('.') ? 1 : replies),
    },
    version: '0.1.0',
  })
  return decision.action === 'answer' ? decision.recipient : decision.reason
}
type Arrival = { address?: string; shown?: string; replies?: number }

describe('a list of addresses', () => {
  test.each([51, 101, addressesMax])('is answered up to its last, number %i', (count) =>
    expect(outcome({ addresses: [...many(count - 1), target] })).toBe(target),
  )

  test('is searched if a gateway has rewritten the recipient', () =>
    expect(outcome({ addresses: [...many(100), target] }, { shown: 'other@inside.example' })).toBe(target))

  test('is refused past its limit, or with the number of a wrong item', () => {
    expect(() => parse({ addresses: many(addressesMax + 1) })).toThrow(/0 to 50000 .*it has 50001/)
    expect(() => parse({ addresses: [...many(7000), 'acme.example'] })).toThrow(/item 7001 is not one/)
  })

  test('has only valid addresses, also at the limits of the form that is not checked further', () => {
    const name = Array(4).fill('a'.repeat(15)).join('.')
    const longest = `${name}@${`${'b'.repeat(37)}.`.repeat(4)}${'c'.repeat(24)}`
    expect(parse({ addresses: [longest] }).addresses.every(isRecipient)).toBe(true)
  })
})

describe('a local part', () => {
  const settings = { local_parts: [' Scout@'], addresses: ['probe@one.example'] }

  test.each([
    ['Scout@any.example', 'scout@any.example'],
    ['probe@one.example', 'probe@one.example'],
    ['probe@any.example', 'other_recipient'],
    ['scout+more@any.example', 'other_recipient'],
  ])('%s leads to %s', (address, expected) => expect(outcome(settings, { address })).toBe(expected))

  test('is not the envelope sender of replies', () => {
    const from = (envelope_from: string) => parse({ local_parts: ['scout'], envelope_from })
    expect(from('bounces@hoster.example').envelopeFrom).toBe('bounces@hoster.example')
    expect(() => from('scout+bounces@hoster.example')).toThrow('must not be a test address')
  })
})

describe('the reply limit', () => {
  test('is 30,000 an hour unless it is set', () => {
    expect([30_000, 30_001].map((replies) => outcome({}, { replies }))).toEqual([target, 'over_budget'])
    expect(outcome({ replies_per_hour: 120_000 }, { replies: 120_000 })).toBe(target)
    expect(() => parse({ replies_per_hour: 'many' })).toThrow('replies_per_hour: must be a number')
  })

  test('is pointed out by the doctor when it is near', () => {
    const kinds = (replies: number) => limitFindings(replies, 1000, 'responder.json').map(({ kind }) => kind)
    expect([799, 800, 1001].map(kinds)).toEqual([[], ['note'], ['fault']])
  })
})
