import { expect, test } from 'vitest'
import { dayMs, hourMs } from '../../../common/durations.ts'
import { smsExceededText } from '../../../coordinator/core/sms/allowance.ts'
import { septets } from '../../../coordinator/core/sms/gsm7.ts'
import { testableAgainMs, testSmsText } from '../../../coordinator/core/sms/test-sms.ts'
import { markRepeat } from '../../../coordinator/core/sms/text.ts'

const nowMs = 100 * dayMs
const taken = (hoursAgo: number) => ({ created_ms: nowMs - hoursAgo * hourMs, may_have_reached: true })
const refused = (hoursAgo: number) => ({ created_ms: nowMs - hoursAgo * hourMs, may_have_reached: false })

test.each([
  ['never', [], null],
  ['twice today', [taken(1), taken(2)], null],
  ['three times today', [taken(1), taken(2), taken(5)], nowMs + 19 * hourMs],
  ['three times, once yesterday', [taken(1), taken(2), taken(24)], null],
  ['ten times by no gateway', Array.from({ length: 10 }, () => refused(1)), null],
  ['twenty times by no gateway', Array.from({ length: 20 }, () => refused(1)), nowMs + 23 * hourMs],
])('a phone that was tested %s may be again when the day allows it', (_what, earlier, againMs) => {
  expect(testableAgainMs(earlier, nowMs)).toBe(againMs)
})

test('the texts are one SMS, also with long names and marked as a repeat', () => {
  expect(septets(testSmsText)).toBeLessThanOrEqual(160)
  const text = smsExceededText({
    name: 'Č'.repeat(120),
    service_level: 'x'.repeat(120),
    sms: 100_000,
    sms_per_day: 99_999,
    code: 'K7QX',
  })
  expect(markRepeat(text)).toMatch(/Code K7QX$/)
})
