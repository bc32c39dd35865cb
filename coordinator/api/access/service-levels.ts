import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { ById, ListQuery, listOf } from '../../contract/schemas.ts'
import { NewServiceLevel, ServiceLevelChange, ShownServiceLevel } from '../../contract/service-levels.ts'
import { fieldFault, found, withFreeName } from '../../manage/faults.ts'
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

const show = (row: ServiceLevelRow): Static<typeof ShownServiceLevel> => ({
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
        response: { 200: listOf(ShownServiceLevel) },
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
      schema: {
        ...schema,
        summary: 'Show a service level',
        params: ById,
        response: { 200: ShownServiceLevel },
      },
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
        response: { 201: ShownServiceLevel },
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
        response: { 200: ShownServiceLevel },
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
