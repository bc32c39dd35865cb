import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { NotificationFacts } from '../../../coordinator/core/notifications/alert.ts'
import { shortTime } from '../../../coordinator/core/notifications/short-time.ts'
import { addLink, markRepeat } from '../../../coordinator/core/sms/additions.ts'
import type { SmsText } from '../../../coordinator/core/sms/fit-text.ts'
import { septets, toGsm7 } from '../../../coordinator/core/sms/gsm7.ts'
import {
  closedText,
  downText,
  massOutageText,
  maybeDownText,
  monitoringOutageOverText,
  monitoringOutageText,
  notWatchedText,
  pastText,
  resolvedText,
  unconfirmedResolvedText,
  unconfirmedText,
} from '../../../coordinator/core/sms/text.ts'

const facts: NotificationFacts & { resolved_ms: number } = {
  monitor_name: 'Mail of Example',
  code: 'K7QX',
  cause: 'mail accepted, not back in 10 min',
  since_ms: Date.UTC(2026, 10, 24, 3, 12),
  resolved_ms: Date.UTC(2026, 10, 24, 4, 2, 30),
  failing_regions: ['eu', 'us'],
  passing_regions: ['ap'],
  flapping: false,
}

describe('the text of an SMS alert', () => {
  test.each([
    [
      downText(facts).text,
      'DOWN Mail of Example since 03:12 UTC 24 Nov: mail accepted, not back in 10 min. Seen by: eu, us; ap ok. Ack Code K7QX',
    ],
    [
      resolvedText(facts).text,
      'UP Mail of Example since 04:02 UTC 24 Nov, after 50 min 30 s. Mail OK from: ap. Code K7QX',
    ],
    [
      closedText(facts, 'resolved_by_hand').text,
      'CLOSED Mail of Example at 04:02 UTC 24 Nov, after 50 min 30 s: resolved manually. Code K7QX',
    ],
    [
      closedText(facts, 'monitor_deleted').text,
      'CLOSED Mail of Example at 04:02 UTC 24 Nov, after 50 min 30 s: no longer monitored. Code K7QX',
    ],
    [
      closedText(facts, 'target_changed').text,
      'CLOSED Mail of Example at 04:02 UTC 24 Nov, after 50 min 30 s: the target was changed. Code K7QX',
    ],
    [
      unconfirmedText(facts).text,
      'UNCONFIRMED Mail of Example since 03:12 UTC 24 Nov, too few healthy probes: mail accepted, not back in 10 min. Ack Code K7QX',
    ],
    [
      downText({ ...facts, flapping: true, up_from_ms: Date.UTC(2026, 10, 24, 4, 12) }).text,
      'UNSTABLE Mail of Example since 03:12 UTC 24 Nov, down again, no UP before 04:12: mail accepted, not back in 10 min. Seen by: eu, us; ap ok. Ack Code K7QX',
    ],
    [
      pastText({ ...facts, ended_ms: facts.resolved_ms }).text,
      'WAS DOWN Mail of Example 03:12 UTC 24 Nov for 50 min 30 s, reported late: mail accepted, not back in 10 min. Seen by: eu, us. Code K7QX',
    ],
    [
      massOutageText({ failing: 12, watched: 40 }, facts.since_ms, 'K7QX').text,
      'FLEET 12 of 40 mail domains failing at once. Customer alerts held until 03:12 UTC 24 Nov. Check the probes. Ack Code K7QX',
    ],
    [
      monitoringOutageText(500, 'K7QX').text,
      'BLIND 500 or more monitors have unknown status: too few healthy probes. Check the probes and reference servers. Ack Code K7QX',
    ],
    [
      monitoringOutageOverText({
        code: 'K7QX',
        since_ms: facts.since_ms,
        over_ms: facts.resolved_ms,
        unjudged: 4,
      }).text,
      'BLIND OVER at 04:02 UTC 24 Nov, after 50 min 30 s: monitoring has resumed, 4 still unknown. Code K7QX',
    ],
    [
      monitoringOutageOverText({
        code: 'K7QX',
        since_ms: facts.since_ms,
        over_ms: facts.resolved_ms,
        unjudged: 0,
      }).text,
      'BLIND OVER at 04:02 UTC 24 Nov, after 50 min 30 s: monitoring has resumed. Code K7QX',
    ],
    [
      maybeDownText(facts).text,
      'MAYBE DOWN Mail of Example since 03:12 UTC 24 Nov, not confirmed: mail accepted, not back in 10 min. Seen by: eu, us. Ack Code K7QX',
    ],
    [
      notWatchedText({ ...facts, others: 0 }).text,
      'NOT WATCHED Mail of Example since 03:12 UTC 24 Nov: we cannot tell whether mail works. We are working on it. Code K7QX',
    ],
    [
      notWatchedText({ ...facts, others: 12 }).text,
      'NOT WATCHED Mail of Example and 12 more since 03:12 UTC 24 Nov: we cannot tell whether mail works. We are working on it. Code K7QX',
    ],
    [
      unconfirmedResolvedText(facts).text,
      'CONFIRMED OK Mail of Example at 04:02 UTC 24 Nov: enough probes are reporting, mail is working. Code K7QX',
    ],
  ])('%s', (text, expected) => {
    expect(text).toBe(expected)
  })

  const anyFacts = fc.record({
    monitor_name: fc.string({ unit: 'binary', maxLength: 200 }),
    cause: fc.string({ unit: 'binary', maxLength: 300 }),
    code: fc.constant('K7QX'),
    since_ms: fc.integer({ min: Date.UTC(2026, 0, 1), max: Date.UTC(2027, 0, 1) }),
    resolved_ms: fc.integer({ min: Date.UTC(2027, 0, 1), max: Date.UTC(2030, 0, 1) }),
    failing_regions: fc.array(fc.string({ maxLength: 30 }), { maxLength: 50 }),
    passing_regions: fc.array(fc.string({ maxLength: 30 }), { maxLength: 50 }),
    flapping: fc.constant(false),
  })
  const texts: [string, string, (drawn: typeof facts, linkRoom?: number) => SmsText, 'since' | 'end'][] = [
    ['down', 'DOWN ', downText, 'since'],
    [
      'unstable',
      'UNSTABLE ',
      (drawn, room) => downText({ ...drawn, flapping: true, up_from_ms: drawn.resolved_ms }, room),
      'since',
    ],
    ['past', 'WAS DOWN ', (drawn) => pastText({ ...drawn, ended_ms: drawn.resolved_ms }), 'since'],
    ['resolved', 'UP ', resolvedText, 'end'],
    ['closed', 'CLOSED ', (drawn) => closedText(drawn, 'monitor_deleted'), 'end'],
    ['unconfirmed', 'UNCONFIRMED ', unconfirmedText, 'since'],
    ['maybe_down', 'MAYBE DOWN ', maybeDownText, 'since'],
    [
      'not_watched',
      'NOT WATCHED ',
      (drawn, room) => notWatchedText({ ...drawn, others: 10_000 }, room),
      'since',
    ],
    ['unconfirmed_resolved', 'CONFIRMED OK ', unconfirmedResolvedText, 'end'],
  ]

  test.each(texts)(
    '%s fits for any names and causes, with its facts intact even with a repeat marker or link',
    (_, state, write, time) => {
      fc.assert(
        fc.property(anyFacts, fc.integer({ min: 20, max: 120 }), (drawn, linkSize) => {
          const link = 'l'.repeat(linkSize - 1)
          const plain = write(drawn, linkSize)
          const marked = markRepeat(markRepeat(plain))
          for (const text of [
            write(drawn).text,
            plain.text,
            marked.text,
            addLink(plain, link),
            addLink(marked, link),
          ]) {
            // One SMS in the GSM alphabet, or three in Unicode.
            expect(septets(plain.text) === null ? text.length : septets(text)).toBeLessThanOrEqual(
              septets(plain.text) === null ? 201 : 160,
            )
            expect(text.isWellFormed()).toBe(true)
            expect(text).toContain(state)
            expect(text).toContain(shortTime(time === 'since' ? drawn.since_ms : drawn.resolved_ms))
            expect(text).toMatch(/ Code K7QX( l+)?$/)
          }
          expect(marked.text.startsWith('(repeat) ')).toBe(true)
        }),
      )
    },
  )

  test('a long name leaves room for the cause', () => {
    const text = downText({
      ...facts,
      monitor_name: 'x'.repeat(200),
      failing_regions: Array.from({ length: 20 }, (_, n) => `region-${n}`),
    }).text
    expect(text).toContain('mail accepted, not back in 10 min')
    expect(text).toContain('(region-0..)')
  })
})

describe('an SMTP response in an SMS', () => {
  const down = (response: string, linkRoom = 0) =>
    downText(
      { ...facts, monitor_name: 'Acme', passing_regions: [], cause: `mail rejected: ${response}` },
      linkRoom,
    ).text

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
    ['550 <scout@customer.test> (mx.example)', '550 <scout@customer.test> (mx.example)'],
  ])('drops an address that is only echoed: %s', (response, shown) => {
    expect(down(response)).toContain(`: mail rejected: ${shown}. Seen by`)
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
    expect(down(`${response} (mx.customer.test)`, 51)).toContain(`: mail rejected: ${shown}`)
  })
})

describe('a link', () => {
  const link = 'https://scout.northwind-hosting.com/a/AbCdEfGh1234'
  const ordinary: NotificationFacts = {
    ...facts,
    monitor_name: 'Acme head office Brisbane',
    failing_regions: ['eu', 'us', 'ap'],
    passing_regions: [],
    cause: 'mail accepted, not back in 10 min: 250 2.0.0 Ok: queued as 4F1 (mx.acme.example)',
  }

  test('fits into a single SMS in a typical installation', () => {
    const text = downText(ordinary, link.length + 1)
    const linked = `DOWN Acme head office Brisbane 03:12 UTC 24 Nov: mail accepted, not back in 10 min.. (eu..). Ack Code K7QX ${link}`
    expect(addLink(text, link)).toBe(linked)
    expect(septets(linked)).toBeLessThanOrEqual(160)
    expect(addLink(markRepeat(text), link)).toBe(
      `(repeat) DOWN Acme head office Brisbane 03:12 UTC 24 Nov: mail accepted, not back in 10 min... Ack Code K7QX ${link}`,
    )
  })

  test.each([
    ['is left out where facts would go for it', downText(ordinary, 110), 'l'.repeat(109)],
    ['is left out of a text that was written without room for it', downText(ordinary), link],
  ])('%s', (_, sms, long) => {
    expect(sms.text).toContain('not back in 10 min: 250 2.0.0 Ok')
    expect(addLink(sms, long)).toBe(sms.text)
  })
})

describe('a text in another script', () => {
  test.each([
    ['Acme – “Zürich”…', 'DOWN Acme - "Zürich"... since 03:12'],
    ['Łódź\u00a0№\u00a02', 'DOWN Lodz No 2 since 03:12'],
  ])('is transliterated where the GSM alphabet has similar characters: %j', (monitor_name, begins) => {
    const text = downText({ ...facts, monitor_name }).text
    expect(text.startsWith(begins)).toBe(true)
    expect(septets(text)).not.toBeNull()
  })

  test.each(['Почта Москва', 'Ταχυδρομείο Αθήνα', '北京办公室邮件', 'דואר חיפה', 'ईमेल दिल्ली', 'Acme 📮'])(
    'is sent unchanged if there are no similar characters: %s',
    (monitor_name) => {
      const cause = 'mail rejected: 550 5.1.1 no such user – “scout”'
      expect(downText({ ...facts, monitor_name, cause }).text).toBe(
        `DOWN ${monitor_name} since 03:12 UTC 24 Nov: ${cause}. Seen by: eu, us; ap ok. Ack Code K7QX`,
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
