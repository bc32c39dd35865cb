import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import {
  ById,
  field,
  Id,
  LevelName,
  ListQuery,
  listOf,
  Mode,
  oneOf,
  partial,
  query,
  Seconds,
  Time,
} from '../../contract/schemas.ts'
import {
  customersHaveLevel,
  deleteServiceLevel,
  findLevelOfCustomer,
  findServiceLevel,
  insertServiceLevel,
  listServiceLevels,
  lockServiceLevel,
  replaceServiceLevel,
  type ServiceLevel,
  type ServiceLevelRow,
} from '../../store/access/service-levels.ts'
import type { Sql } from '../../store/db/connection.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { pageOf, pagingOf } from '../cursor.ts'
import { fieldFault, found, withFreeName } from '../problem.ts'

const settings = {
  name: field(LevelName, 'The name by which customers refer to it'),
  vantages: Type.Integer({
    minimum: 1,
    maximum: 50,
    examples: [3],
    description: 'How many vantages a monitor may have, and has if it does not say otherwise',
  }),
  quorum: Type.Integer({
    minimum: 1,
    maximum: 50,
    examples: [2],
    description: 'How many of them must agree that mail is down, if the monitor does not say otherwise',
  }),
  period_min_s: field(Seconds(1, 86_400, 300), 'The shortest `period_s` that a monitor may have, in seconds'),
  mode: field(Mode, 'The fastest `mode` that a monitor may have. The slower ones are granted too'),
  channels: Type.Array(oneOf('sms'), {
    maxItems: 5,
    uniqueItems: true,
    description: 'How contacts may be paged',
    examples: [['sms']],
  }),
  sms_per_day: Type.Integer({
    minimum: 0,
    maximum: 100_000,
    examples: [100],
    description: 'How many SMS are agreed for 24 hours. Pages beyond go out all the same; test SMS do not',
  }),
  monitors_max: Type.Union([Type.Integer({ minimum: 0, maximum: 10_000_000, examples: [25] }), Type.Null()], {
    description: 'How many monitors a customer may have, paused ones included; null or left out: unlimited',
  }),
}
const NewServiceLevel = query({ ...settings, monitors_max: Type.Optional(settings.monitors_max) })
const ServiceLevelChange = partial(settings)
const Shown = Type.Object({
  id: field(Id, 'The id of the service level', '01a0f678-65da-7d20-928b-2f330c5c7fd0'),
  ...settings,
  created_at: field(Time, 'When it was created', '2026-10-01T07:58:00.666Z'),
})

const show = (row: ServiceLevelRow): Static<typeof Shown> => ({
  ...row,
  channels: row.channels as 'sms'[],
  created_at: isoTime(row.created_at),
})

const schema = { tags: ['service-levels'] }

export function registerServiceLevels(app: ApiServer, context: ApiContext): void {
  addReads(app, context)
  addChanges(app, context)
  addDeletion(app, context)
}

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/service-levels',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        summary: 'List service levels',
        description: "A customer's key sees the level of its customer.",
        querystring: ListQuery,
        response: { 200: listOf(Shown) },
      },
    },
    async (request) => {
      const paging = pagingOf(request.query)
      const own = request.identity.customer_id
      const level = own === null ? undefined : await findLevelOfCustomer(context.database.system, own)
      if (own !== null && level === undefined) return { data: [], next_cursor: null }
      return pageOf(await listServiceLevels(context.database.system, paging, level?.id), paging.limit, show)
    },
  )

  app.get(
    '/service-levels/:id',
    {
      config: { needs: 'operator' },
      schema: { ...schema, summary: 'Show a service level', params: ById, response: { 200: Shown } },
    },
    async ({ params }) =>
      show(found(await findServiceLevel(context.database.system, params.id), 'service level')),
  )
}

function addChanges(app: ApiServer, context: ApiContext): void {
  app.post(
    '/service-levels',
    {
      config: { needs: 'operator' },
      schema: {
        ...schema,
        summary: 'Create a service level',
        body: NewServiceLevel,
        response: { 201: Shown },
      },
    },
    async (request, reply) => {
      const level = { id: uuidv7(context.runtime), monitors_max: null, ...request.body }
      checkLevel(level)
      const options = { request, reply: reply.code(201), action: 'service_level.create', whose: null }
      return change(context, options, async (sql) => {
        const row = await withFreeName('service level', () => insertServiceLevel(sql, level))
        return { body: show(row), object: `service_level ${row.id}`, customer_id: null, detail: request.body }
      })
    },
  )

  app.patch(
    '/service-levels/:id',
    {
      config: { needs: 'operator' },
      schema: {
        ...schema,
        summary: 'Change a service level',
        description:
          'It applies to monitors and contacts that are created or changed from now on. A customer who is ' +
          'over a lowered quota keeps its monitors, and cannot add any.',
        params: ById,
        body: ServiceLevelChange,
        response: { 200: Shown },
      },
    },
    async (request, reply) =>
      change(context, { request, reply, action: 'service_level.change', whose: null }, async (sql) => {
        const row = await changeLevel(sql, request.params.id, request.body)
        return { body: show(row), object: `service_level ${row.id}`, customer_id: null, detail: request.body }
      }),
  )
}

function addDeletion(app: ApiServer, context: ApiContext): void {
  app.delete(
    '/service-levels/:id',
    {
      config: { needs: 'operator' },
      schema: {
        ...schema,
        summary: 'Delete a service level',
        description: 'Refused while customers have it.',
        params: ById,
        response: { 204: Type.Null() },
      },
    },
    async (request, reply) => {
      const { id } = request.params
      await change(context, { request, reply, action: 'service_level.delete', whose: null }, async (sql) => {
        found(await lockServiceLevel(sql, id), 'service level')
        if (await customersHaveLevel(sql, id))
          throw new MailscoutError(
            'CONFLICT',
            'Customers have this service level: give them another one first',
          )
        await deleteServiceLevel(sql, id)
        return { body: null, object: `service_level ${id}`, customer_id: null }
      })
      return reply.code(204).send(null)
    },
  )
}

async function changeLevel(
  sql: Sql,
  id: string,
  body: Static<typeof ServiceLevelChange>,
): Promise<ServiceLevelRow> {
  const level = found(await lockServiceLevel(sql, id), 'service level')
  const changed = { ...level, ...body }
  checkLevel(changed)
  await withFreeName('service level', () => replaceServiceLevel(sql, changed))
  return changed
}

function checkLevel(level: ServiceLevel): void {
  if (level.quorum > level.vantages)
    throw fieldFault('quorum', `must be at most vantages (${level.vantages})`)
  if (level.vantages >= 2 && level.quorum < 2)
    throw fieldFault('quorum', 'must be at least 2 where there are several vantages')
}
