import { expect, test } from 'vitest'
import { dayMs, hourMs } from '../../../common/durations.ts'
import type { ChannelKind } from '../../../coordinator/core/notifications/channels.ts'
import { type EarlierTest, testLimitError } from '../../../coordinator/core/notifications/test-limits.ts'

const nowMs = 100 * dayMs
const sent = (channel: ChannelKind, hoursAgo: number, changes: Partial<EarlierTest> = {}): EarlierTest => ({
  channel,
  created_ms: nowMs - hoursAgo * hourMs,
  is_of_customer: true,
  is_to_address: true,
  has_left: true,
  may_have_arrived: true,
  ...changes,
})
const times = (count: number, one: EarlierTest) => Array<EarlierTest>(count).fill(one)
const refused = { has_left: false, may_have_arrived: false }
const unclear = { has_left: false }
const elsewhere = { is_to_address: false }

test.each<[string, ChannelKind, EarlierTest[]]>([
  ['the first', 'sms', []],
  ['the third SMS', 'sms', times(2, sent('sms', 1))],
  ['an SMS after 19 that no gateway took', 'sms', times(19, sent('sms', 1, refused))],
  ['an SMS after 19 that got a server error', 'sms', times(19, sent('sms', 1, unclear))],
  ['a call after 19 that got a server error', 'voice', times(19, sent('voice', 1, unclear))],
  ['an SMS after many to other numbers', 'sms', times(100, sent('sms', 1, elsewhere))],
  ['an SMS after many other test messages', 'sms', times(100, sent('slack', 1, elsewhere))],
  ['a chat message after many SMS', 'slack', times(100, sent('sms', 1, elsewhere))],
  ['the hundredth message to a chat', 'slack', times(99, sent('slack', 1))],
  ['a call after ten that were refused', 'voice', times(10, sent('voice', 1, refused))],
])('%s may be sent', (_, channel, earlier) => {
  expect(testLimitError(channel, earlier)).toBeNull()
})

test.each<[string, ChannelKind, EarlierTest[], number]>([
  ['3 test SMS to this address', 'sms', [1, 2, 5, 9].map((hours) => sent('sms', hours)), 19],
  ['20 attempts to test this number', 'sms', times(20, sent('sms', 1, refused)), 23],
  ['10 test messages to this address', 'email', times(10, sent('email', 2, { is_of_customer: false })), 22],
  ['20 attempts to test this address', 'email', times(20, sent('email', 1, unclear)), 23],
  ['10 test calls', 'voice', times(10, sent('voice', 3, elsewhere)), 21],
  ['100 test messages', 'slack', times(100, sent('slack', 4, refused)), 20],
])('after %s, the next waits until the oldest of them is a day old', (what, channel, earlier, hours) => {
  expect(testLimitError(channel, earlier)).toEqual({ what, again_ms: nowMs + hours * hourMs })
})

test('if two limits apply, the longer-lasting one is named', () => {
  const earlier = [...times(10, sent('voice', 1, elsewhere)), ...times(3, sent('voice', 5))]
  expect(testLimitError('voice', earlier)).toEqual({ what: '10 test calls', again_ms: nowMs + 23 * hourMs })
})
