import { expect, test } from 'vitest'
import { saturatedBy } from '../../../coordinator/core/notifications/capacity.ts'
import type { ChannelKind } from '../../../coordinator/core/notifications/channels.ts'

const sending = (count: number, channel: ChannelKind, given: { address?: string; recipient?: string } = {}) =>
  Array.from({ length: count }, (_, index) => ({
    channel,
    customer_id: 'acme',
    recipient: 'method',
    address: `address ${index}`,
    ...given,
  }))

test('a chat is sent one message at a time, and a webhook eight', () => {
  const busy = (count: number, channel: ChannelKind) =>
    saturatedBy(sending(count, channel, { address: 'a' })).destinations
  const full = [{ owner: 'acme', address: 'a' }]
  expect([busy(1, 'slack'), busy(7, 'webhook'), busy(8, 'webhook')]).toEqual([full, [], full])
})

test("one customer cannot take all connections, and the operator's count against no customer", () => {
  const customers = (count: number, recipient = 'method') =>
    saturatedBy(sending(count, 'webhook', { recipient })).customers
  expect([customers(199), customers(200), customers(200, 'operator')]).toEqual([[], ['acme'], []])
})

test('the SMTP account sends at most four messages at once', () => {
  expect([3, 4].map((count) => saturatedBy(sending(count, 'email')).channels)).toEqual([[], ['email']])
})

test("a claim never exceeds a customer's limit, and a saturated customer does not slow the others", () => {
  expect([0, 197, 200].map((count) => saturatedBy(sending(count, 'webhook')).room)).toEqual([25, 3, 25])
})
