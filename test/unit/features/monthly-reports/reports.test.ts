import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { dayMs, hourMs, isoTime } from '../../../../common/durations.ts'
import { availability } from '../../../../coordinator/core/history/availability.ts'
import { sourcesFor } from '../../../../coordinator/core/history/sources.ts'
import { daysOfMonth, spanOf } from '../../../../coordinator/core/time/days.ts'
import { nextMail, stateAfter } from '../../../../coordinator/features/monthly-reports/core/mail.ts'
import { lengthText, uptimeText } from '../../../../coordinator/features/monthly-reports/core/text.ts'
import { uptimeOfAll } from '../../../../coordinator/features/monthly-reports/core/uptime.ts'

test.each([
  ['2026-03', 'Europe/Berlin', '2026-02-28T23:00', 743],
  ['2026-04', 'Australia/Lord_Howe', '2026-03-31T13:00', 720.5],
  ['2028-02', 'Asia/Kathmandu', '2028-01-31T18:15', 696],
  ['2026-12', 'Pacific/Kiritimati', '2026-11-30T10:00', 744],
])('%s in %s begins at %s UTC and has %d hours', (month, zone, start, hours) => {
  const { start_ms, end_ms } = spanOf(daysOfMonth(month), zone)
  expect([isoTime(start_ms).slice(0, 16), (end_ms - start_ms) / hourMs]).toEqual([start, hours])
})

test('consecutive periods read each moment once, and only from stored data', async () => {
  const nowMs = Date.parse('2026-12-26T09:10:00Z')
  const ago = fc.oneof(fc.nat(4 * 96), fc.nat(120 * 96)).map((quarters) => nowMs - (quarters * hourMs) / 4)
  await fc.assert(
    fc.property(fc.tuple(ago, ago, ago), fc.nat(60), (edges, lagHours) => {
      const [a = 0, b = 0, c = 0] = edges.sort((x, y) => x - y)
      const untilMs = (Math.floor(nowMs / hourMs) - lagHours) * hourMs
      const both = [
        sourcesFor({ start_ms: a, end_ms: b }, untilMs, nowMs),
        sourcesFor({ start_ms: b, end_ms: c }, untilMs, nowMs),
      ]
      const pieces = both.flatMap(({ days, hours: [first, last], results }) => [first, days, last, results])
      for (const [n, piece] of pieces.entries()) {
        expect(piece?.end_ms).toBeGreaterThanOrEqual(piece?.start_ms ?? 0)
        if (n > 0) expect(piece?.start_ms).toBe(pieces[n - 1]?.end_ms)
      }
      for (const { days, hours } of both)
        for (const span of [days, ...hours].filter(({ start_ms, end_ms }) => start_ms < end_ms)) {
          const unitMs = span === days ? dayMs : hourMs
          expect([span.start_ms % unitMs, span.end_ms % unitMs]).toEqual([0, 0])
          expect(span.end_ms).toBeLessThanOrEqual(untilMs)
          if (span !== days) expect(nowMs - span.start_ms).toBeLessThan(90 * dayMs)
        }
    }),
  )
})

test('a millisecond of downtime among a thousand monitors rounds to neither 100 % nor zero time', () => {
  const up = availability({ start_ms: 0, end_ms: 31 * dayMs }, 0, [], [])
  const all = uptimeOfAll([{ ...up, down_max_ms: 1 }, ...Array(999).fill(up)], 100)
  expect([uptimeText(all.uptime), all.target_met, lengthText(all.down_s)]).toEqual([
    '99.99\u00a0%',
    false,
    '1 s',
  ])
})

test.each([
  [1000, true],
  [1001, false],
])('%d ms of 1,000 s down: a target of 99.9 %% is met: %s', (down_max_ms, isMet) => {
  const up = availability({ start_ms: 0, end_ms: 1_000_000 }, 0, [], [])
  expect(uptimeOfAll([{ ...up, down_max_ms }], 99.9).target_met).toBe(isMet)
})

test.each([
  [
    'the first is that of the current month',
    null,
    'Europe/Berlin',
    '2026-10-03T00:00Z',
    null,
    '2026-11-01T05:00',
  ],
  [
    'when it is due',
    '2026-11-01T05:00Z',
    'Europe/Berlin',
    '2026-11-01T05:00Z',
    '2026-10',
    '2026-12-01T05:00',
  ],
  [
    'after a long stop',
    '2026-11-01T05:00Z',
    'Europe/Berlin',
    '2027-01-09T00:00Z',
    '2026-10',
    '2026-12-01T05:00',
  ],
  [
    'after a move west',
    '2026-10-31T16:00Z',
    'Pacific/Honolulu',
    '2026-10-31T16:00Z',
    null,
    '2026-11-01T16:00',
  ],
])('the monthly e-mail: %s', (_, due, zone, now, month, next) => {
  const planned = nextMail(due === null ? null : Date.parse(due), zone, Date.parse(now))
  expect([planned.month, isoTime(planned.due_ms).slice(0, 16)]).toEqual([month, next])
})

test('a message that cannot be sent is abandoned after a week, and an uncertain one at once', () => {
  expect([6, 7].map((days) => stateAfter('unavailable', days * dayMs))).toEqual(['pending', 'failed'])
  expect(stateAfter('unknown', 0)).toBe('unknown')
})
