import type { Static } from 'typebox'
import { dayMs, isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import {
  type NewSchedule,
  type Override,
  overridesMax,
  type ScheduleChange,
} from '../../contract/alerts/schedules.ts'
import { isTimeZone } from '../../core/time/local-time.ts'
import { hashToken } from '../../flow/alerts/phone-link.ts'
import { lockContacts } from '../../store/alerts/contacts.ts'
import { reviewAfterEdit } from '../../store/alerts/reviews.ts'
import {
  deleteSchedule,
  findSchedule,
  lockScheduleForChange,
  policiesWithSchedule,
  type ScheduleRow,
  type StoredSchedule,
  saveSchedule,
  setFeed,
} from '../../store/alerts/schedules.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { withinLimits } from '../access/limits.ts'
import { requireOwner } from '../access/team.ts'
import { type Actor, audit, type ById, customerOf, readLocked, type Tx } from '../actor.ts'
import { type FieldError, fieldError, found, RequestError } from '../errors.ts'
import { readTime } from '../read-time.ts'

/** How long an ended override is kept, so that the calendar shows recent weeks correctly. */
const endedOverrideMs = 62 * dayMs

export async function createSchedule(
  tx: Tx,
  actor: Actor,
  input: Static<typeof NewSchedule>,
): Promise<ScheduleRow> {
  const customer_id = customerOf(actor, input.customer_id)
  await requireOwner(tx.sql, customer_id)
  const schedule = { hours: null, overrides: [], ...input, id: uuidv7(tx.runtime), customer_id }
  const row = await withinLimits(tx, schedule, ['schedules'], () => save(tx, schedule))
  await audit(tx, actor, 'schedule.create', row, input)
  return row
}

export async function changeSchedule(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof ScheduleChange>,
): Promise<ScheduleRow> {
  const row = await replace(tx, { ...(await lockedSchedule(tx, actor, id)), ...change })
  await audit(tx, actor, 'schedule.change', row, change)
  return row
}

export async function addOverride(
  tx: Tx,
  actor: Actor,
  { id, ...override }: ById & Static<typeof Override>,
): Promise<ScheduleRow> {
  const before = await lockedSchedule(tx, actor, id)
  const kept = before.overrides.filter(({ ends_at }) => Date.parse(ends_at) > before.now_ms - endedOverrideMs)
  if (kept.length >= overridesMax)
    throw new MailscoutError('CONFLICT', `A schedule can have ${overridesMax} overrides: remove one first`)
  const usable = await lockContacts(tx.sql, before.customer_id, [override.contact_id])
  const errors = errorsOfOverride(override, usable, Number.NEGATIVE_INFINITY)
  if (errors.length > 0) throw new RequestError(errors)
  const row = await replace(tx, { ...before, overrides: [...kept, override] })
  await audit(tx, actor, 'schedule.change', row, { name: row.name, override })
  return row
}

export async function removeSchedule(tx: Tx, actor: Actor, { id }: ById): Promise<void> {
  const schedule = await lockedSchedule(tx, actor, id)
  const names = (await policiesWithSchedule(tx.sql, schedule)).map(({ name }) => name)
  if (names.length > 0)
    throw new MailscoutError('CONFLICT', `The schedule is used by ${names.join(', ')}: remove it there first`)
  await deleteSchedule(tx.sql, schedule)
  await audit(tx, actor, 'schedule.delete', schedule)
}

/** Returns the token of the new feed. An earlier one stops working. */
export async function renewFeed(tx: Tx, actor: Actor, { id }: ById): Promise<string> {
  const token = Buffer.from(tx.runtime.randomBytes(18)).toString('base64url')
  await changeFeed(tx, actor, id, hashToken(token))
  return token
}

export async function changeFeed(tx: Tx, actor: Actor, id: string, hash: string | null): Promise<void> {
  const schedule = await lockedSchedule(tx, actor, id)
  await setFeed(tx.sql, schedule, hash)
  await audit(tx, actor, 'schedule.change', schedule, { name: schedule.name, has_feed: hash !== null })
}

const lockedSchedule = ({ sql }: Tx, actor: Actor, id: string): Promise<ScheduleRow> =>
  readLocked(
    async () => found(await findSchedule(sql, actor.customer_id, id), 'schedule'),
    (schedule) => lockScheduleForChange(sql, schedule),
  )

/** Requests an alerting run, so a person who takes over during an unacknowledged incident is alerted now. */
async function replace(tx: Tx, schedule: StoredSchedule): Promise<ScheduleRow> {
  await reviewAfterEdit(tx.sql, schedule.customer_id)
  return await save(tx, schedule)
}

async function save({ sql }: Tx, schedule: StoredSchedule): Promise<ScheduleRow> {
  const { customer_id, id, time_zone, start_date, contact_ids, overrides } = schedule
  if (!isTimeZone(time_zone)) throw fieldError('time_zone', 'must be an IANA time zone like Europe/Berlin')
  const startMs = Date.parse(start_date)
  if (Number.isNaN(startMs) || !isoTime(startMs).startsWith(start_date))
    throw fieldError('start_date', 'is not a day of the calendar')
  const usable = await lockContacts(sql, customer_id, [
    ...contact_ids,
    ...overrides.map((one) => one.contact_id),
  ])
  const nowMs = await databaseNowMs(sql)
  const errors = [
    ...contact_ids.flatMap((one, index) =>
      usable.has(one) ? [] : { field: `contact_ids.${index}`, message: noContact },
    ),
    ...overrides.flatMap((override, index) =>
      errorsOfOverride(override, usable, nowMs).map((error) => ({
        ...error,
        field: `overrides.${index}.${error.field}`,
      })),
    ),
  ]
  if (errors.length > 0) throw new RequestError(errors)
  const inUtc = overrides.map(({ contact_id, starts_at, ends_at }) => ({
    contact_id,
    starts_at: isoTime(Date.parse(starts_at)),
    ends_at: isoTime(Date.parse(ends_at)),
  }))
  await saveSchedule(sql, { ...schedule, overrides: inUtc })
  return found(await findSchedule(sql, customer_id, id), 'schedule')
}

const noContact = 'is not a contact of the same customer or team'

/** An override that ended before `sinceMs` may refer to a deleted contact. */
function errorsOfOverride(
  override: Static<typeof Override>,
  usable: Set<string>,
  sinceMs: number,
): FieldError[] {
  const endMs = readTime('ends_at', override.ends_at)
  if (endMs <= readTime('starts_at', override.starts_at))
    return [{ field: 'ends_at', message: 'must be after starts_at' }]
  return usable.has(override.contact_id) || endMs <= sinceMs
    ? []
    : [{ field: 'contact_id', message: noContact }]
}
