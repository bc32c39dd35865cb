import { expect, test } from 'vitest'
import { KeyedLimiter } from '../../../common/keyed-limiter.ts'
import { checkLimits } from '../../../coordinator/api/access/passwords/checker.ts'
import { commonPasswords } from '../../../coordinator/api/access/passwords/common-list.ts'
import { passwordError } from '../../../coordinator/core/access/passwords.ts'
import { scheduleAfter, stepsAfter } from '../../../coordinator/core/access/removal.ts'
import type { OnCallSchedule } from '../../../coordinator/core/alerting/on-call/shifts.ts'

test.each([
  'eleven char',
  '🐴🔋📎🏠🌲🚲',
  'abababababab',
  'Password1234!',
  '123456789012',
  'Ann@example.com',
  'qwerty123456',
  '1QAZ2WSX3EDC',
  'Password@123',
  'P@ssw0rd2026!',
  '2026!Sunshine',
  'Welcome_123456789',
  'monkeymonkey1',
  'ｑｗｅｒｔｙ１２３４５６',
])('the password %s is refused', async (password) =>
  expect(passwordError(password, 'ann@example.com', await commonPasswords())).toBeDefined(),
)

test.each([
  'purple monkey dishwasher',
  'dragon-7291-0384-5512',
  'dragon729103845512',
  'kT9#vq2Lx!mZ',
  'привет из далёкой гавани',
])('the password %s is accepted', async (password) =>
  expect(passwordError(password, 'ann@example.com', await commonPasswords())).toBeUndefined(),
)

test('a flood of sign-ins runs one at a time, is cut off, and hardly delays a known browser', async () => {
  const queue = new KeyedLimiter(checkLimits)
  const done: string[] = []
  let running = 0
  const check = (lane: string) =>
    queue.run(lane, async () => {
      await Promise.resolve(running++)
      done.push(running-- === 1 ? lane : 'overlap')
    })
  await Promise.allSettled([...Array(100).fill('unknown'), 'known'].map(check))
  expect(done).toEqual(['unknown', 'unknown', 'known', ...Array(39).fill('unknown')])
})

const leaves = { contactId: 'ann' }
const replaced = { ...leaves, replacementId: 'ben' }
const everywhere = { ...replaced, everywhere: true }

test.each([
  [['ann', 'cy'], [], replaced, ['cy']],
  [['ann'], ['rota'], leaves, []],
  [['ann'], [], leaves, undefined],
  [['ann'], [], replaced, ['ben']],
  [['ann', 'ben', 'cy'], [], everywhere, ['ben', 'cy']],
])('a step with %j and %j, after %j: %j', (contact_ids, schedule_ids, departure, left) => {
  expect(stepsAfter([{ after_s: 0, contact_ids, schedule_ids }], departure)?.[0]?.contact_ids).toEqual(left)
})

test('overrides end, unless nobody else would be on call; a replacement can keep the turns', () => {
  const day = (n: number) => `2026-03-${n}T00:00:00.000Z`
  const override = (contact_id: string, from: number, to: number) => ({
    contact_id,
    starts_at: day(from),
    ends_at: day(to),
  })
  const past = override('ann', 10, 11)
  const schedule: OnCallSchedule = {
    time_zone: 'UTC',
    rotation: 'daily',
    start_date: '2026-01-01',
    handover_time: '09:00',
    hours: null,
    contact_ids: ['ann', 'cy', 'ann'],
    overrides: [past, override('ann', 14, 16)],
  }
  const nowMs = Date.parse(day(15))
  expect(scheduleAfter(schedule, leaves, nowMs)).toEqual({ contact_ids: ['cy'], overrides: [past] })
  expect(scheduleAfter(schedule, everywhere, nowMs)).toEqual({
    contact_ids: ['ben', 'cy', 'ben'],
    overrides: [past, override('ben', 15, 16)],
  })
  const uncovered: Partial<OnCallSchedule>[] = [
    { contact_ids: ['ann', 'ann'] },
    { start_date: '2026-04-01' },
    { hours: { days: ['mon'], from: '09:00', to: '17:00' } },
  ]
  for (const change of uncovered) expect(scheduleAfter({ ...schedule, ...change }, leaves, nowMs)).toBe(null)
})
