import { expect, test } from 'vitest'
import { composeSms } from '../../../coordinator/core/notifications/sms/alert-text.ts'
import { septets } from '../../../coordinator/core/notifications/sms/gsm7.ts'
import { testSmsText } from '../../../coordinator/core/notifications/sms/test-sms.ts'

test('test texts fit into one SMS, even with long names and a repeat marker', () => {
  expect(septets(testSmsText)).toBeLessThanOrEqual(160)
  const { text } = composeSms(
    {
      type: 'sms_exceeded',
      warning_id: 'w',
      name: 'Č'.repeat(120),
      service_level: 'x'.repeat(120),
      sms: 100_000,
      sms_per_day: 99_999,
      code: 'K7QX',
    },
    0,
    true,
  )
  expect(text).toMatch(/^\(repeat\) .*Code K7QX$/)
  expect(septets(text)).toBeLessThanOrEqual(160)
})
