import type { Static } from 'typebox'
import { dayMs, isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import {
  type NewSchedule,
  type Override,
  overridesMax,
  type ScheduleChange,
} from '../../contract/alerting/schedules.ts'
import { afterEdit } from '../../core/alerting/on-call/edit.ts'
import type { KeptTurn } from '../../core/alerting/on-call/shifts.ts'
import { isTimeZone } from '../../core/time/local-time.ts'
import { hashToken } from '../../flow/notifications/phone-link.ts'
import { lockContacts } from '../../store/alerting/contacts.ts'
import { reviewAfterEdit } from '../../store/alerting/reviews.ts'
import {
  deleteSchedule,
  findSchedule,
  lockScheduleForChange,
  policiesWithSchedule,
  type ScheduleRow,
  type StoredSchedule,
  saveSchedule,
  setFeed,
} from '../../store/alerting/schedules.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import { withinLimits } from '../access/limits.ts'
import { requireOwner } from '../access/team.ts'
import { type Actor, audit, type ById, customerOf, readLocked, type Tx } from '../actor.ts'
import { type FieldError, fieldError, found, RequestError } from '../errors.ts'
import { readTime } from '../read-time.ts'

/** How long an ended override stays in the list, before it moves to the history. */
const endedOverrideMs = 62 * dayMs

export async function createSchedule(
  tx: Tx,
  actor: Actor,
  input: Static<typeof NewSchedule>,
): Promise<ScheduleRow> {
  const customer_id = customerOf(actor, input.customer_id)
  await requireOwner(tx.sql, customer_id)
  const schedule = {
    hours: null,
    overrides: [],
    first_turn: 0,
    ...input,
    id: uuidv7(tx.runtime),
    customer_id,
    kept_turns: readKeptTurns(input),
    history: { rotations: [], overrides: [] },
  }
  const row = await withinLimits(tx, schedule, ['schedules'], async () =>
    save(tx, await validated(tx, schedule)),
  )
  await audit(tx, actor, 'schedule.create', row, input)
  return row
}

/** Somebody may have been taken out of an exported file, and is then not on call either. */
function readKeptTurns({ kept_turns = [], contact_ids }: Static<typeof NewSchedule>): KeptTurn[] {
  for (const [index, { time_zone, starts_at, ends_at }] of kept_turns.entries()) {
    const path = `kept_turns.${index}`
    if (!isTimeZone(time_zone)) throw fieldError(`${path}.time_zone`, noZone)
    if (readTime(`${path}.ends_at`, ends_at) <= readTime(`${path}.starts_at`, starts_at))
      throw fieldError(`${path}.ends_at`, 'must be after starts_at')
  }
  return kept_turns.filter(({ contact_id }) => contact_ids.includes(contact_id))
}

export async function changeSchedule(
  tx: Tx,
  actor: Actor,
  { id, ...change }: ById & Static<typeof ScheduleChange>,
): Promise<ScheduleRow> {
  const row = await replace(tx, await lockedSchedule(tx, actor, id), change)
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
  if (Date.parse(override.ends_at) <= before.now_ms) throw fieldError('ends_at', 'must be in the future')
  const row = await replace(tx, before, { overrides: [...kept, override] })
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
async function replace(
  tx: Tx,
  before: ScheduleRow,
  { at_once = false, ...change }: Static<typeof ScheduleChange>,
): Promise<ScheduleRow> {
  await reviewAfterEdit(tx.sql, before.customer_id)
  const wanted = await validated(tx, { ...before, ...change })
  return await save(tx, {
    ...wanted,
    ...afterEdit(before, wanted, { atOnce: at_once, nowMs: before.now_ms }),
  })
}

async function save({ sql }: Tx, schedule: Required<StoredSchedule>): Promise<ScheduleRow> {
  await saveSchedule(sql, schedule)
  return found(await findSchedule(sql, schedule.customer_id, schedule.id), 'schedule')
}

/** Also locks its contacts against deletion, and converts its overrides to UTC. */
async function validated({ sql }: Tx, schedule: Required<StoredSchedule>): Promise<Required<StoredSchedule>> {
  const { customer_id, time_zone, start_date, contact_ids, overrides } = schedule
  if (!isTimeZone(time_zone)) throw fieldError('time_zone', noZone)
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
  return { ...schedule, overrides: inUtc }
}

const noZone = 'must be an IANA time zone like Europe/Berlin'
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
