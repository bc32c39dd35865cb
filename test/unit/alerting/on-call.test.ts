import * as fc from 'fast-check'
import ICAL from 'ical.js'
import { expect, test } from 'vitest'
import { dayMs, isoTime } from '../../../common/durations.ts'
import { calendarOf } from '../../../coordinator/core/alerting/on-call/icalendar.ts'
import {
  gapsIn,
  nowAndNext,
  type OnCallSchedule,
  shiftsIn,
} from '../../../coordinator/core/alerting/on-call/shifts.ts'
import { findGaps } from '../../../coordinator/core/operations/readiness/on-call.ts'

const onCallAt = (schedule: OnCallSchedule, atMs: number) =>
  shiftsIn(schedule, { start_ms: atMs, end_ms: atMs + 1 })[0]?.contact_id

const berlin: OnCallSchedule = {
  time_zone: 'Europe/Berlin',
  contact_ids: ['ann', 'bob', 'cy'],
  rotation: 'daily',
  start_date: '2027-03-26',
  handover_time: '02:30',
  hours: null,
  overrides: [],
}
const spanOf = (from: string, days: number) => ({
  start_ms: Date.parse(from),
  end_ms: Date.parse(from) + days * dayMs,
})
const starts = (schedule: OnCallSchedule, from: string, days: number) =>
  shiftsIn(schedule, spanOf(from, days)).map(
    ({ contact_id, start_ms }) => `${isoTime(start_ms).slice(5, 16)} ${contact_id}`,
  )

test('a handover in the hour skipped by DST moves once, and is back to normal the next day', () => {
  expect(starts(berlin, '2027-03-25T00:00Z', 5)).toEqual([
    '03-26T01:30 ann',
    '03-27T01:30 bob',
    '03-28T01:30 cy',
    '03-29T00:30 ann',
  ])
})

test('a handover in the hour repeated by DST happens once, at the first occurrence', () => {
  expect(starts(berlin, '2027-10-30T00:30Z', 3)).toEqual([
    '10-30T00:30 cy',
    '10-31T00:30 ann',
    '11-01T01:30 bob',
  ])
})

test('a rotation has neither gaps nor overlaps, in any zone and at any time', async () => {
  const zones = [
    'Europe/Berlin',
    'America/Santiago',
    'Australia/Lord_Howe',
    'Asia/Kathmandu',
    'Pacific/Kiritimati',
  ]
  const time = fc.constantFrom('00:00', '00:30', '02:00', '02:30', '09:00', '23:59')
  const rotation = fc.constantFrom('daily' as const, 'weekly' as const)
  await fc.assert(
    fc.property(fc.constantFrom(...zones), time, rotation, (time_zone, handover_time, rotation) => {
      const schedule = { ...berlin, time_zone, handover_time, rotation }
      const span = spanOf('2027-04-01T00:00Z', 370)
      const shifts = shiftsIn(schedule, span)
      expect(gapsIn(shiftsIn(schedule, span), span)).toEqual([])
      expect(shifts.slice(1).map(({ start_ms }) => start_ms)).toEqual(
        shifts.slice(0, -1).map(({ end_ms }) => end_ms),
      )
      for (const shift of shifts.slice(0, 20))
        expect(onCallAt(schedule, shift.start_ms)).toBe(shift.contact_id)
    }),
    { numRuns: 25 },
  )
})

const nights: OnCallSchedule = {
  ...berlin,
  time_zone: 'UTC',
  rotation: 'weekly',
  start_date: '2027-01-04',
  handover_time: '09:00',
  hours: { days: ['fri'], from: '18:00', to: '08:00' },
  overrides: [
    { contact_id: 'dee', starts_at: '2027-01-08T12:00Z', ends_at: '2027-01-08T20:00Z' },
    { contact_id: 'eve', starts_at: '2027-01-08T13:00Z', ends_at: '2027-01-08T14:00Z' },
  ],
}

test('on-call hours may span midnight, and the later override wins, even outside those hours', () => {
  expect(starts(nights, '2027-01-04T00:00Z', 14)).toEqual([
    '01-08T12:00 dee',
    '01-08T13:00 eve',
    '01-08T14:00 dee',
    '01-08T20:00 ann',
    '01-15T18:00 bob',
  ])
  expect(['07:59', '08:00'].map((time) => onCallAt(nights, Date.parse(`2027-01-09T${time}Z`)))).toEqual([
    'ann',
    undefined,
  ])
})

test('the current and next shifts skip handovers to the same person', () => {
  const nowMs = Date.parse('2027-03-26T12:00Z')
  expect(nowAndNext({ ...berlin, contact_ids: ['ann', 'ann', 'bob'] }, nowMs)).toMatchObject({
    now: { contact_id: 'ann', until_ms: Date.parse('2027-03-28T01:30Z') },
    next: { contact_id: 'bob' },
  })
  expect(nowAndNext({ ...berlin, contact_ids: ['ann'] }, nowMs)).toEqual({
    now: { contact_id: 'ann', until_ms: null },
    next: null,
  })
  expect(nowAndNext(berlin, nowMs - dayMs)).toMatchObject({ now: null, next: { contact_id: 'ann' } })
})

test.each([2, 3, 30])('the next shift is whole if it starts or ends in %i days', (days) => {
  const nowMs = Date.parse('2027-04-01T12:00Z')
  const inDays = (count: number) => nowMs + count * dayMs
  const nextWith = (start_ms: number, end_ms: number) => {
    const overrides = [{ contact_id: 'bob', starts_at: isoTime(start_ms), ends_at: isoTime(end_ms) }]
    return nowAndNext({ ...berlin, contact_ids: ['ann'], overrides }, nowMs).next
  }
  for (const [start_ms, end_ms] of [
    [inDays(1), inDays(days)],
    [inDays(days), inDays(days + 5)],
  ] as const)
    expect(nextWith(start_ms, end_ms)).toEqual({ contact_id: 'bob', is_override: true, start_ms, end_ms })
})

test('readiness distinguishes a gap that another step covers from an uncovered one', () => {
  const schedules = new Map([
    ['nights', nights],
    ['always', { ...nights, hours: null }],
  ])
  const policy = (name: string, ...ids: string[]) => ({
    id: name,
    name,
    steps: ids.map((id) => ({ after_s: 0, contact_ids: [], schedule_ids: [id] })),
  })
  const policies = [policy('covered', 'nights', 'always'), policy('open', 'nights'), policy('full', 'always')]
  expect(findGaps(policies, schedules, Date.parse('2027-01-08T21:00Z'))).toMatchObject([
    { policy_id: 'open', is_uncovered: true, start_ms: Date.parse('2027-01-09T08:00Z') },
    { policy_id: 'covered', is_uncovered: false },
  ])
})

test('a calendar program can parse the feed, with any names', () => {
  const contact_name = `Müller; Zoë, \\ ${'👩‍🚒'.repeat(30)}`
  const shifts = shiftsIn(berlin, spanOf('2027-03-26T01:30Z', 2)).map((shift) => ({ ...shift, contact_name }))
  const text = calendarOf({ id: 'id', name: 'A, B' }, shifts, 0)
  expect(Math.max(...text.split('\r\n').map((line) => Buffer.byteLength(line)))).toBeLessThanOrEqual(75)
  const events = new ICAL.Component(ICAL.parse(text))
    .getAllSubcomponents('vevent')
    .map((one) => new ICAL.Event(one))
  expect(events.map(({ summary, startDate }) => [summary, startDate.toUnixTime() * 1000])).toEqual(
    shifts.map(({ start_ms }) => [`On call: ${contact_name} (A, B)`, start_ms]),
  )
})

test('of overlapping overrides the last one applies, in as few pieces as possible', async () => {
  const span = spanOf('2027-04-01T00:00Z', 3)
  const at = (hour: number) => span.start_ms + hour * 3_600_000
  const hours = fc.tuple(fc.integer({ min: -5, max: 72 }), fc.integer({ min: 1, max: 30 }))
  await fc.assert(
    fc.property(fc.array(hours, { maxLength: 12 }), (drawn) => {
      const overrides = drawn.map(([from, length], index) => ({
        contact_id: `extra ${index}`,
        starts_at: isoTime(at(from)),
        ends_at: isoTime(at(from + length)),
      }))
      const shifts = shiftsIn({ ...berlin, overrides }, span)
      for (let hour = 0; hour < 72; hour++) {
        const last = drawn.findLastIndex(([from, length]) => from <= hour && hour < from + length)
        const onCall = shifts.filter(({ start_ms, end_ms }) => start_ms <= at(hour) && at(hour) < end_ms)
        expect(onCall.map(({ contact_id }) => contact_id)).toEqual([
          last < 0 ? onCallAt(berlin, at(hour)) : `extra ${last}`,
        ])
      }
      expect(shifts.filter((one, index) => one.contact_id === shifts[index + 1]?.contact_id)).toEqual([])
    }),
  )
})
