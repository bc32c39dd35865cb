import { type Static, Type } from 'typebox'
import { dayMs, isoTime } from '../../../common/durations.ts'
import {
  Feed,
  NewSchedule,
  Override,
  Schedule,
  ScheduleChange,
  Shifts,
  ShiftsQuery,
} from '../../contract/alerting/schedules.ts'
import { query } from '../../contract/schemas.ts'
import { nowAndNext, type Shift as OnCallShift, shiftsIn } from '../../core/alerting/on-call/shifts.ts'
import { smallSizes } from '../../flow/small-work.ts'
import {
  addOverride,
  changeFeed,
  changeSchedule,
  createSchedule,
  removeSchedule,
  renewFeed,
} from '../../manage/alerting/schedules.ts'
import { fieldError, found } from '../../manage/errors.ts'
import { readTime } from '../../manage/read-time.ts'
import {
  findSchedule,
  type ListedSchedule,
  listSchedules,
  type ScheduleRow,
} from '../../store/alerting/schedules.ts'
import { change } from '../change.ts'
import { type ApiServer, type RouteContext, read } from '../context.ts'
import { withEtag } from '../etag.ts'
import { resourceRoutes } from '../resource.ts'
import { isoOrNull } from '../views.ts'
import { feedPath, nameIn } from './schedule-feed.ts'

const daysMax = 400

const showShift = (row: ListedSchedule, { contact_id, start_ms, end_ms, is_override }: OnCallShift) => ({
  contact_id,
  contact_name: nameIn(row, contact_id, end_ms),
  starts_at: isoTime(start_ms),
  ends_at: isoTime(end_ms),
  is_override,
})

function showSchedule(row: ListedSchedule & Partial<ScheduleRow>): Static<typeof Schedule> {
  const { names: _, history: __, former_names: ___, now_ms, ...schedule } = row
  const { now, next } = nowAndNext(row, now_ms)
  return withEtag(ScheduleChange, {
    ...schedule,
    on_call: now && {
      contact_id: now.contact_id,
      contact_name: nameIn(row, now.contact_id),
      until: isoOrNull(now.until_ms),
    },
    next: next && showShift(row, next),
  })
}

export function registerSchedules(app: ApiServer, context: RouteContext): void {
  const routes = resourceRoutes<ListedSchedule, typeof Schedule>(app, context, {
    path: 'schedules',
    name: 'schedule',
    Shown: Schedule,
    stored: { table: 'schedules', find: findSchedule },
    view: () => showSchedule,
  })
  routes.list(
    { summary: 'List on-call schedules', heavy: true, smallUpTo: smallSizes.schedules },
    listSchedules,
  )
  routes.show({ summary: 'Show a schedule, with who is on call now and next' }, findSchedule)
  const description = 'It alerts nobody until a step of an escalation policy has it in `schedule_ids`.'
  routes.create({ summary: 'Create an on-call schedule', description, body: NewSchedule }, createSchedule)
  routes.change(
    {
      summary: 'Change a schedule',
      description:
        'The rotation changes at the next handover, unless `at_once` is set or the person on call is ' +
        'removed. `overrides` replaces all of them, from now on.',
      body: ScheduleChange,
    },
    changeSchedule,
  )
  routes.change(
    {
      verb: 'overrides',
      operationId: 'addScheduleOverride',
      summary: 'Add an override to a schedule',
      description: 'It must end in the future. If it has begun, it applies from now.',
      body: Override,
    },
    addOverride,
  )
  routes.remove(
    { summary: 'Delete a schedule', description: 'Rejected while a policy uses it.' },
    removeSchedule,
  )

  const shifts = {
    operationId: 'listScheduleShifts',
    summary: 'List the shifts of a schedule',
    description: 'They are cut to the range. Edits do not change past shifts.',
    querystring: ShiftsQuery,
    response: { 200: Shifts },
  }
  routes.route<unknown, Static<typeof ShiftsQuery>>('GET', '/:id/shifts', shifts, async (request) => {
    const whose = request.identity.customer_id
    const { from, to } = request.query
    const row = found(
      await read(context, whose, (sql) => findSchedule(sql, whose, request.params.id)),
      'schedule',
    )
    const start_ms = from === undefined ? row.now_ms : readTime('from', from)
    const end_ms = to === undefined ? start_ms + 35 * dayMs : readTime('to', to)
    if (end_ms <= start_ms || end_ms - start_ms > daysMax * dayMs)
      throw fieldError('to', `must be after from, by at most ${daysMax} days`)
    return { data: shiftsIn(row, { start_ms, end_ms }).map((shift) => showShift(row, shift)) }
  })

  const renew = {
    operationId: 'createScheduleFeed',
    summary: 'Create the iCalendar feed of a schedule',
    description: 'An earlier address stops working.',
    body: query({}),
    response: { 201: Feed },
  }
  routes.route('POST', '/:id/feed', renew, (request, reply) =>
    change(context, { request, reply: reply.code(201), secret: 'url' }, async (tx) => {
      const token = await renewFeed(tx, request.identity, request.params)
      return { url: `${context.setup.publicUrl}${feedPath}/${token}.ics` }
    }),
  )
  const revoke = {
    operationId: 'deleteScheduleFeed',
    summary: 'Switch off the feed of a schedule',
    response: { 204: Type.Null() },
  }
  routes.route('DELETE', '/:id/feed', revoke, async (request, reply) => {
    await change(context, { request, reply }, (tx) =>
      changeFeed(tx, request.identity, request.params.id, null),
    )
    return reply.code(204).send(null)
  })
}
