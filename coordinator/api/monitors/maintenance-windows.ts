import { Type } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { MaintenanceWindow, NewWindow, WindowChange } from '../../contract/maintenance-windows.ts'
import { ById, field, listOf, MonitorId, OwnedListQuery, query } from '../../contract/schemas.ts'
import type { Schedule } from '../../core/maintenance.ts'
import { fieldFault, found, RequestFault } from '../../manage/faults.ts'
import { requireCustomer } from '../../manage/known-customer.ts'
import { announce } from '../../store/db/announce.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import {
  countMaintenanceWindows,
  endMaintenanceWindow,
  findMaintenanceWindow,
  insertMaintenanceWindow,
  listMaintenanceWindows,
  lockMaintenanceWindow,
  type MaintenanceWindowRow,
  monitorsUnder,
  replaceMaintenanceWindow,
  reviewHeldPaging,
} from '../../store/monitors/maintenance.ts'
import { change, readLocked } from '../change.ts'
import { type ApiContext, type ApiServer, customerOf, read, showList } from '../context.ts'
import { type ScheduleRequest, scheduleOf, showMaintenanceWindow } from './maintenance-view.ts'

const WindowQuery = query({
  ...OwnedListQuery.properties,
  monitor_id: Type.Optional(field(MonitorId, 'Show only the windows that apply to this monitor')),
})

const schema = { tags: ['maintenance-windows'] }
/** Every incident that opens is checked against all of them. */
const windowsMax = 100

export function registerMaintenanceWindows(app: ApiServer, context: ApiContext): void {
  addReads(app, context)
  addCreation(app, context)
  addChanges(app, context)
}

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/maintenance-windows',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        summary: 'List maintenance windows',
        querystring: WindowQuery,
        response: { 200: listOf(MaintenanceWindow) },
      },
    },
    async (request) =>
      showList(
        context,
        request,
        (sql, whose, paging) => listMaintenanceWindows(sql, whose, request.query.monitor_id, paging),
        showMaintenanceWindow,
      ),
  )

  app.get(
    '/maintenance-windows/:id',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        summary: 'Show a maintenance window',
        params: ById,
        response: { 200: MaintenanceWindow },
      },
    },
    async (request) => {
      const whose = request.identity.customer_id
      return showMaintenanceWindow(await read(context, whose, (sql) => known(sql, whose, request.params.id)))
    },
  )
}

function addCreation(app: ApiServer, context: ApiContext): void {
  app.post(
    '/maintenance-windows',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Announce maintenance',
        description:
          'Tests go on, but nobody is paged: once from `starts_at` to `ends_at`, or `weekly`. It ' +
          'applies from now on: an outage that has already happened remains one.',
        body: NewWindow,
        response: { 201: MaintenanceWindow },
      },
    },
    async (request, reply) => {
      const customer_id = customerOf(request, request.body.customer_id)
      const options = {
        request,
        reply: reply.code(201),
        action: 'maintenance_window.create',
        whose: customer_id,
      }
      return change(context, options, async (sql) => {
        await requireCustomer(sql, customer_id)
        if ((await countMaintenanceWindows(sql, customer_id)) >= windowsMax)
          throw new MailscoutError(
            'CONFLICT',
            `The customer has ${windowsMax} maintenance windows: delete one first`,
          )
        const { name, monitor_ids = null } = request.body
        const schedule = await readSchedule(sql, request.body, null)
        const window = { id: uuidv7(context.runtime), customer_id, name, monitor_ids, schedule }
        await checkMonitors(sql, customer_id, monitor_ids)
        await insertMaintenanceWindow(sql, window)
        await tell(sql, customer_id, monitor_ids)
        const body = showMaintenanceWindow(await known(sql, customer_id, window.id))
        return { body, object: `maintenance_window ${window.id}`, customer_id, detail: request.body }
      })
    },
  )
}

function addChanges(app: ApiServer, context: ApiContext): void {
  app.patch(
    '/maintenance-windows/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Change a maintenance window',
        description: '`weekly` replaces the whole schedule. Past maintenance remains maintenance.',
        params: ById,
        body: WindowChange,
        response: { 200: MaintenanceWindow },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      return change(context, { request, reply, action: 'maintenance_window.change', whose }, async (sql) => {
        const before = await knownForChange(sql, whose, request.params.id)
        const { id, customer_id } = before
        const schedule = await readSchedule(sql, request.body, before.schedule)
        const { name = before.name, monitor_ids = before.monitor_ids } = request.body
        if (request.body.monitor_ids !== undefined) await checkMonitors(sql, customer_id, monitor_ids)
        await replaceMaintenanceWindow(sql, { id, customer_id, name, monitor_ids, schedule })
        await reviewHeldPaging(sql, customer_id)
        await tell(
          sql,
          customer_id,
          before.monitor_ids === null || monitor_ids === null
            ? null
            : [...before.monitor_ids, ...monitor_ids],
        )
        const body = showMaintenanceWindow(await known(sql, whose, id))
        return { body, object: `maintenance_window ${id}`, customer_id, detail: request.body }
      })
    },
  )

  app.delete(
    '/maintenance-windows/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'End a maintenance window',
        description: 'It ends now. Past maintenance remains maintenance.',
        params: ById,
        response: { 204: Type.Null() },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      await change(context, { request, reply, action: 'maintenance_window.delete', whose }, async (sql) => {
        const { id, customer_id, monitor_ids } = await knownForChange(sql, whose, request.params.id)
        await endMaintenanceWindow(sql, customer_id, id)
        await reviewHeldPaging(sql, customer_id)
        await tell(sql, customer_id, monitor_ids)
        return { body: null, object: `maintenance_window ${id}`, customer_id }
      })
      return reply.code(204).send(null)
    },
  )
}

const known = async (sql: Sql, whose: Whose, id: string): Promise<MaintenanceWindowRow> =>
  found(await findMaintenanceWindow(sql, whose, id), 'maintenance window')

const knownForChange = (sql: Sql, whose: Whose, id: string): Promise<MaintenanceWindowRow> =>
  readLocked(
    () => known(sql, whose, id),
    ({ customer_id }) => lockMaintenanceWindow(sql, customer_id, id),
  )

async function readSchedule(sql: Sql, request: ScheduleRequest, before: Schedule | null): Promise<Schedule> {
  const schedule = scheduleOf(request, before, await databaseNowMs(sql))
  if (Array.isArray(schedule)) throw new RequestFault(schedule)
  return schedule
}

async function checkMonitors(sql: Sql, customerId: string, monitorIds: string[] | null): Promise<void> {
  if (monitorIds === null) return
  const own = new Set(await monitorsUnder(sql, customerId, monitorIds))
  const foreign = monitorIds.findIndex((id) => !own.has(id))
  if (foreign >= 0) throw fieldFault(`monitor_ids.${foreign}`, 'is no monitor of this customer')
}

/** Dashboards show which monitors are in maintenance. */
async function tell(sql: Sql, customer_id: string, monitorIds: string[] | null): Promise<void> {
  for (const id of await monitorsUnder(sql, customer_id, monitorIds))
    await announce(sql, 'live', { kind: 'monitor', customer_id, id })
}
