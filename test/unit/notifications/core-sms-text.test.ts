/** The edges of an SMS. every-sms.txt has the usual texts. */
import { describe, expect, test } from 'vitest'
import type { Alert } from '../../../coordinator/core/notifications/alert.ts'
import { smsText } from '../../../coordinator/core/notifications/sms/alert-text.ts'
import { septets, toGsm7 } from '../../../coordinator/core/notifications/sms/gsm7.ts'
import { link, now_ms, sentText, since_ms } from '../../support/sms/scene.ts'

const down = {
  type: 'down',
  monitor_name: 'Acme',
  code: 'K7QX',
  cause: 'mail accepted, not back in 10 min',
  brief: { forms: ['mail accepted, not back in 10 min', 'mail accepted, not back'] },
  since_ms,
  now_ms,
  failing_regions: ['eu', 'us'],
  passing_regions: ['ap'],
  location_count: 3,
  flapping: false,
} satisfies Alert

const rejected = (quote: string) => ({ ...down, brief: { forms: ['mail rejected'], quote } })

describe('the text of an SMS alert', () => {
  test.each<[Alert, string]>([
    [
      { ...down, type: 'past', ended_ms: now_ms },
      'WAS DOWN Acme: mail accepted, not back in 10 min. Over after 4 min or longer, began 03:12 UTC. Seen by 2 of 3 locations (eu, us; ap OK). Code K7QX',
    ],
    [
      { ...down, type: 'unconfirmed' },
      'UNCONFIRMED Acme: mail accepted, not back in 10 min. Too few usable results. Since 03:12 UTC. Ack Code K7QX',
    ],
    [
      { ...down, type: 'maybe_down' },
      'MAYBE DOWN Acme: mail accepted, not back in 10 min. Not confirmed. Seen by 2 of 3 locations (eu, us; ap OK). Since 03:12 UTC. Ack Code K7QX',
    ],
    [
      { ...down, type: 'not_watched', others: 0 },
      'NOT WATCHED Acme: we cannot tell whether mail works. Since 03:12 UTC. We are working on it. Code K7QX',
    ],
    [
      { type: 'blind_over', code: 'K7QX', since_ms, over_ms: now_ms, unjudged: 0 },
      'BLIND OVER at 03:16 UTC, after 4 min: monitoring has resumed. Code K7QX',
    ],
  ])('$type', (alert, expected) => {
    expect(sentText(alert)).toBe(expected)
  })

  test('a long name leaves room for the cause', () => {
    const failing_regions = Array.from({ length: 20 }, (_, n) => `region-${n}`)
    expect(
      smsText({ ...down, monitor_name: 'x'.repeat(200), location_count: 21, failing_regions }),
    ).toContain(': mail accepted, not back in 10 min. Seen by 20 of 21 locations.')
  })
})

describe('an SMTP response in an SMS', () => {
  test.each([
    ['550 5.7.1 <scout@customer.test>: Relay access denied', '550 5.7.1 Relay access denied'],
    ['550 5.1.1 <scout@customer.test>... User unknown', '550 5.1.1 User unknown'],
    ['550 <scout@customer.test> No such user', '550 No such user'],
    ['550 5.4.1 [scout@customer.test]: Access denied', '550 5.4.1 Access denied'],
    [
      '550 5.1.1 <scout@customer.test>: Recipient address rejected: User unknown',
      '550 5.1.1 Recipient address rejected: User unknown',
    ],
    [
      '550 5.7.1 Write to <abuse@customer.test> for help',
      '550 5.7.1 Write to <abuse@customer.test> for help',
    ],
    ['550 <scout@customer.test>', '550 <scout@customer.test>'],
  ])('drops an address that is only echoed: %s', (response, shown) => {
    expect(smsText(rejected(response))).toContain(`: mail rejected: "${shown}". Seen by`)
  })

  test.each([
    ['550 5.7.1 <scout@customer.test>: Recipient address rejected: Access denied', '550 5.7.1 Access denied'],
    [
      '450 4.1.8 <rt@probe.test>: Sender address rejected: Domain not found',
      '450 4.1.8 Sender: Domain not found',
    ],
    [
      '554 5.7.1 <unknown[192.0.2.1]>: Client host rejected: Access denied',
      '554 5.7.1 Client: Access denied',
    ],
    ['554 5.7.1 Service unavailable; blocked using bl.example', '554 5.7.1 blocked using bl.example'],
    ['550 5.7.1 <scout@customer.test>: Recipient address rejected', '550 5.7.1 Recipient address rejected'],
  ])('drops its preamble before its reason when space is short: %s', (response, shown) => {
    expect(sentText(rejected(response), link)).toContain(`: mail rejected: "${shown}"`)
  })
})

describe('a link', () => {
  const ordinary = { ...down, monitor_name: 'Acme head office Brisbane' }

  test('fits into a single SMS in a typical installation', () => {
    const url = 'https://scout.northwind-hosting.com/a/AbCdEfGh1234'
    expect([sentText(ordinary, url), sentText(ordinary, url, true)]).toEqual([
      `DOWN Acme head office Brisbane: mail accepted, not back. 2 of 3 locations. Since 03:12 UTC. Ack Code K7QX ${url}`,
      `(repeat) DOWN Acme head office Brisbane: mail accepted, not back in 10 min. 2 of 3 locations. Ack Code K7QX ${url}`,
    ])
  })

  test('is left out where facts would go for it', () => {
    expect(sentText(ordinary, `https://${'l'.repeat(86)}/a/AbCdEfGh1234`)).toBe(sentText(ordinary))
  })
})

describe('a text in another script', () => {
  test.each([
    ['Acme – “Zürich”…', 'DOWN Acme - "Zürich"...: mail'],
    ['Łódź\u00a0№\u00a02', 'DOWN Lodz No 2: mail'],
  ])('is transliterated where the GSM alphabet has similar characters: %j', (monitor_name, begins) => {
    const text = smsText({ ...down, monitor_name })
    expect(text.startsWith(begins)).toBe(true)
    expect(septets(text)).not.toBeNull()
  })

  test.each(['Почта Москва', 'Ταχυδρομείο Αθήνα', '北京办公室邮件', 'דואר חיפה', 'ईमेल दिल्ली', 'Acme 📮'])(
    'is sent unchanged if there are no similar characters: %s',
    (monitor_name) => {
      const quote = '550 5.1.1 no such user – “scout”'
      expect(smsText({ ...rejected(quote), monitor_name })).toBe(
        `DOWN ${monitor_name}: mail rejected: "${quote}". Seen by 2 of 3 locations (eu, us; ap OK). Since 03:12 UTC. Ack Code K7QX`,
      )
    },
  )
})

describe('the GSM alphabet', () => {
  test.each<[string, number | null]>([
    ['', 0],
    ['Hello @£', 8],
    ['{}', 4],
    ['10 €', 5],
    ['ç', null],
    ['✓', null],
  ])('%j needs %s septets', (text, count) => {
    expect(septets(text)).toBe(count)
  })

  test.each([
    ['Zürich, Malmö', 'Zürich, Malmö'],
    ['François à Łódź', 'Francois à Lodz'],
    ['‘a’ ‚b‘ “c” „d“ «e» `f` ´g´', "'a' 'b' \"c\" \"d\" \"e\" 'f' 'g'"],
    ['a–b—c‑d−e', 'a-b-c-d-e'],
    ['ﬁle ½ ①', 'file 1/2 1'],
    ['a\u200bb\u00adc', 'abc'],
    ['почта ✉', null],
    ['Mail ✉', null],
  ])('%j is converted to %j', (text, expected) => {
    expect(toGsm7(text)).toBe(expected)
  })
})
