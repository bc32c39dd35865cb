import { type Static, Type } from 'typebox'
import { uuidv7 } from '../../../common/runtime.ts'
import { MailSystem, NewSystem, SystemName } from '../../contract/mail-systems.ts'
import { ById, listOf, OwnedListQuery, partial } from '../../contract/schemas.ts'
import { kindName } from '../../core/mail-system.ts'
import type { Backing } from '../../core/promise/promise.ts'
import { type FieldFault, found, RequestFault } from '../../manage/faults.ts'
import { requireCustomer } from '../../manage/known-customer.ts'
import { amendPaging } from '../../store/alerts/incident-steps.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import {
  deleteMailSystem,
  findMailSystem,
  insertMailSystem,
  listMailSystems,
  type MailSystemRow,
  monitorsOfSystems,
  renameMailSystem,
} from '../../store/monitors/mail-systems.ts'
import { findMonitors } from '../../store/monitors/monitors.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, customerOf, read, whoseList } from '../context.ts'
import { pageOf, pagingOf } from '../cursor.ts'
import { showMonitor } from './monitor-view.ts'
import { createMonitor, type NewMonitorRequest, type PreparedMonitor, prepareMonitor } from './monitors.ts'

const schema = { tags: ['mail-systems'] }

export function registerMailSystems(app: ApiServer, context: ApiContext): void {
  addReads(app, context)
  addCreation(app, context)
  addChanges(app, context)
}

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/mail-systems',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        summary: 'List mail systems with their monitors',
        querystring: OwnedListQuery,
        response: { 200: listOf(MailSystem) },
      },
    },
    async (request) => {
      const paging = pagingOf(request.query)
      const whose = whoseList(request, request.query.customer_id)
      const backing = await context.backing()
      return read(context, whose, async (sql) => {
        const { data, next_cursor } = pageOf(
          await listMailSystems(sql, whose, paging),
          paging.limit,
          (row) => row,
        )
        return { data: await showSystems(sql, whose, data, backing), next_cursor }
      })
    },
  )

  app.get(
    '/mail-systems/:id',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        summary: 'Show a mail system with its monitors',
        params: ById,
        response: { 200: MailSystem },
      },
    },
    async (request) => {
      const whose = request.identity.customer_id
      const backing = await context.backing()
      return read(context, whose, (sql) => showSystem(sql, whose, request.params.id, backing))
    },
  )
}

function addCreation(app: ApiServer, context: ApiContext): void {
  app.post(
    '/mail-systems',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Create a mail system with its monitors',
        description:
          'All of them are created, or none. A setting that stands beside `monitors` holds for each that ' +
          'does not have its own.',
        body: NewSystem,
        response: { 201: MailSystem },
      },
    },
    async (request, reply) => {
      const customer_id = customerOf(request, request.body.customer_id)
      const backing = await context.backing()
      const options = { request, reply: reply.code(201), action: 'mail_system.create', whose: customer_id }
      return change(context, options, async (sql) => {
        const system = { id: uuidv7(context.runtime), customer_id, name: request.body.name }
        await requireCustomer(sql, customer_id)
        await insertMailSystem(sql, system)
        const monitors = await prepareMembers(context, sql, customer_id, system.id, request.body)
        for (const monitor of monitors) await createMonitor(context, sql, customer_id, monitor)
        const body = await showSystem(sql, customer_id, system.id, backing)
        const detail = { name: system.name, monitors: body.monitors.map(({ id }) => id) }
        return { body, object: `mail_system ${system.id}`, customer_id, detail }
      })
    },
  )
}

function addChanges(app: ApiServer, context: ApiContext): void {
  app.patch(
    '/mail-systems/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Rename a mail system',
        description: 'Its monitors keep their own names.',
        params: ById,
        body: partial({ name: SystemName }),
        response: { 200: MailSystem },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      const backing = await context.backing()
      return change(context, { request, reply, action: 'mail_system.change', whose }, async (sql) => {
        const system = await known(sql, whose, request.params.id)
        const { id, customer_id } = system
        await renameMailSystem(sql, { ...system, ...request.body })
        await tellOf(sql, system)
        const body = await showSystem(sql, whose, id, backing)
        return { body, object: `mail_system ${id}`, customer_id, detail: request.body }
      })
    },
  )

  app.delete(
    '/mail-systems/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Delete a mail system',
        description:
          'Its monitors stay and are tested as before, each by itself. To end them too, delete them first.',
        params: ById,
        response: { 204: Type.Null() },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      await change(context, { request, reply, action: 'mail_system.delete', whose }, async (sql) => {
        const system = await known(sql, whose, request.params.id)
        const { id, customer_id } = system
        const monitors = await tellOf(sql, system)
        await amendPaging(sql, customer_id, monitors)
        await deleteMailSystem(sql, customer_id, id)
        return { body: null, object: `mail_system ${id}`, customer_id }
      })
      return reply.code(204).send(null)
    },
  )
}

const known = async (sql: Sql, whose: Whose, id: string): Promise<MailSystemRow> =>
  found(await findMailSystem(sql, whose, id), 'mail system')

/** Tells the dashboards that its monitors have changed, and returns their ids. */
async function tellOf(sql: Sql, system: MailSystemRow): Promise<string[]> {
  const ids = (await monitorsOfSystems(sql, [system])).map(({ id }) => id)
  for (const id of ids) await announce(sql, 'live', { kind: 'monitor', customer_id: system.customer_id, id })
  return ids
}

/** The monitors as they were asked for, with the shared settings. */
function membersOf(
  { customer_id: _, name: systemName, monitors = [], ...common }: NewSystem,
  mail_system_id: string,
): NewMonitorRequest[] {
  return monitors.map((monitor, index) => {
    const before = monitors.slice(0, index).filter(({ kind }) => kind === monitor.kind).length
    const name = `${systemName} ${kindName(monitor.kind)}${before === 0 ? '' : ` ${before + 1}`}`
    return { name, ...common, ...monitor, mail_system_id }
  })
}

/** Throws the faults of all monitors at once, each with its place: `monitors.1.target.host`. */
async function prepareMembers(
  context: ApiContext,
  sql: Sql,
  customer_id: string,
  mail_system_id: string,
  request: NewSystem,
): Promise<PreparedMonitor[]> {
  const { customer_id: _, name: __, monitors: asked = [], ...common } = request
  const prepared: PreparedMonitor[] = []
  const faults: RequestFault[] = []
  for (const [index, member] of membersOf(request, mail_system_id).entries()) {
    const place = ({ field, message }: FieldFault): FieldFault => {
      const [name = ''] = field.split('.')
      const isShared = name in common && !(name in (asked[index] ?? {}))
      return { field: isShared ? field : `monitors.${index}.${field}`, message }
    }
    try {
      prepared.push(await prepareMonitor(context, sql, customer_id, member))
    } catch (error) {
      if (!(error instanceof RequestFault)) throw error
      faults.push(new RequestFault(error.errors.map(place), error.code))
    }
  }
  const [first] = faults
  if (first === undefined) return prepared
  const alike = faults.filter(({ code }) => code === first.code).flatMap(({ errors }) => errors)
  throw new RequestFault([...new Map(alike.map((fault) => [fault.field, fault])).values()], first.code)
}

async function showSystem(
  sql: Sql,
  whose: Whose,
  id: string,
  backing: Backing,
): Promise<Static<typeof MailSystem>> {
  return found((await showSystems(sql, whose, [await known(sql, whose, id)], backing))[0], 'mail system')
}

async function showSystems(
  sql: Sql,
  whose: Whose,
  systems: readonly MailSystemRow[],
  backing: Backing,
): Promise<Static<typeof MailSystem>[]> {
  const members = await monitorsOfSystems(sql, systems)
  const rows = await findMonitors(
    sql,
    whose,
    members.map(({ id }) => id),
  )
  return systems.map((system) => ({
    ...system,
    monitors: members.flatMap(({ id, mail_system_id }) =>
      mail_system_id === system.id
        ? rows.filter((row) => row.id === id).map((row) => showMonitor(row, backing))
        : [],
    ),
  }))
}
