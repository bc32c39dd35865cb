import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { dayMs, hourMs, isoTime } from '../../../common/durations.ts'
import { afterEdit } from '../../../coordinator/core/alerting/on-call/edit.ts'
import {
  currentStartDate,
  gapsIn,
  type Hours,
  type OnCallSchedule,
  shiftsIn,
} from '../../../coordinator/core/alerting/on-call/shifts.ts'

type Schedule = Required<OnCallSchedule>
type Change = Partial<Schedule> & { atOnce?: boolean }

/** A Wednesday in the week of B. */
const wednesdayMs = Date.parse('2027-01-06T12:00Z')
const rota: Schedule = {
  time_zone: 'UTC',
  contact_ids: [...'ABC'],
  rotation: 'weekly',
  start_date: '2026-01-05',
  handover_time: '09:00',
  hours: null,
  overrides: [],
  first_turn: 0,
  kept_turns: [],
  history: { rotations: [], overrides: [] },
}
const people = (names: string) => ({ contact_ids: [...names] })
const mondays: Hours = { days: ['mon'], from: '10:00', to: '18:00' }

function edited(before: Schedule, { atOnce = false, ...change }: Change, nowMs = wednesdayMs): Schedule {
  const wanted = { ...before, ...change }
  return { ...wanted, ...afterEdit(before, wanted, { atOnce, nowMs }) }
}
const from = (start_ms: number) => ({ start_ms, end_ms: start_ms + 40 * dayMs })
const order = (schedule: Schedule) =>
  shiftsIn(schedule, from(wednesdayMs))
    .map(({ contact_id }) => contact_id)
    .join('')

test.each([
  ['a newcomer follows the person on call', 'ABC', ['ABDC'], 'BDCABDC'],
  ['a second edit undoes the first', 'ABC', ['DCBA', 'ABC'], 'BCABCAB'],
  ['the person on call leaves', 'ABC', ['AC'], 'CACACAC'],
  ['the person on call is replaced', 'ABC', ['ADC'], 'DCADCAD'],
  ['the replacement already has a turn', 'ABC', ['AAC'], 'ACAACAA'],
  ['everybody leaves', 'ABC', ['D'], 'DDDDDDD'],
  ["it is somebody's second turn", 'ABACD', ['ABAC', 'EABAC'], 'ACEABAC'],
])('%s', (_, first, lists, expected) => {
  expect(
    order(lists.reduce((before, list) => edited(before, people(list)), { ...rota, ...people(first) })),
  ).toBe(expected)
})

test.each<[Change, string]>([
  [{ handover_time: '17:00' }, 'B until 11T09, C until 18T17, A until 25T17'],
  [{ handover_time: '07:00' }, 'B until 11T09, C until 18T07, A until 25T07'],
  [{ time_zone: 'America/New_York' }, 'B until 11T09, C until 18T14, A until 25T14'],
  [{ rotation: 'daily' }, 'B until 11T09, C until 12T09, A until 13T09'],
  [{ rotation: 'daily', atOnce: true }, 'B until 07T09, C until 08T09, A until 09T09'],
  [{ start_date: '2027-01-13' }, 'B until 11T09, A until 20T09, B until 27T09'],
  [{ hours: mondays }, 'B until 11T09, C until 11T18, A until 18T18'],
])('%j gives %s', (change, expected) => {
  const shifts = shiftsIn(edited(rota, change), from(wednesdayMs)).slice(0, 3)
  expect(
    shifts.map(({ contact_id, end_ms }) => `${contact_id} until ${isoTime(end_ms).slice(8, 13)}`).join(', '),
  ).toBe(expected)
})

const times = {
  time_zone: fc.constantFrom('UTC', 'Europe/Berlin', 'Pacific/Kiritimati', 'America/Los_Angeles'),
  rotation: fc.constantFrom('daily', 'weekly'),
  handover_time: fc.constantFrom('00:00', '02:30', '09:00', '23:59'),
}

test('no series of edits changes the past or the running shift, leaves a gap, or keeps who has left', async () => {
  const change = fc.record(
    {
      ...times,
      contact_ids: fc.array(fc.constantFrom(...'ABCD'), { minLength: 1, maxLength: 5 }),
      start_date: fc.constantFrom('2026-01-05', '2026-12-31'),
      atOnce: fc.boolean(),
    },
    { requiredKeys: [] },
  )
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(200), change)), (edits) => {
      let before = rota
      let nowMs = Date.parse('2027-03-10T09:00Z')
      for (const [hours, one] of edits) {
        nowMs += hours * hourMs
        const after = edited(before, one, nowMs)
        const past = { start_ms: wednesdayMs, end_ms: nowMs }
        expect(shiftsIn(after, past)).toEqual(shiftsIn(before, past))
        const [running] = shiftsIn(before, from(nowMs))
        const coming = shiftsIn(after, from(nowMs))
        if (!one.atOnce && after.contact_ids.includes(running?.contact_id ?? ''))
          expect(coming[0]).toEqual(running)
        expect(gapsIn(coming, from(nowMs))).toEqual([])
        expect(coming.filter(({ contact_id }) => !after.contact_ids.includes(contact_id))).toEqual([])
        // The alerting engine reads no history.
        expect(shiftsIn({ ...after, history: rota.history }, from(nowMs))).toEqual(coming)
        before = after
      }
    }),
  )
})

test('a new rota starts with the first person, on whatever day it is made', async () => {
  await fc.assert(
    fc.property(fc.record(times), fc.nat(7 * 24), (chosen, hours) => {
      const nowMs = wednesdayMs + hours * hourMs
      const made = { ...rota, ...chosen, start_date: currentStartDate(chosen, nowMs) }
      expect(shiftsIn(made, from(nowMs))[0]).toMatchObject({ contact_id: 'A', start_ms: nowMs })
    }),
  )
})
