import { type Static, Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { accessOf } from '../../../common/wire/assignment.ts'
import {
  Jobs,
  Monitor,
  MonitorChange,
  NewMonitor,
  PresetChange,
  PresetResult,
  TimeChange,
} from '../../contract/monitors/monitors.ts'
import { SameLogins } from '../../contract/monitors/same-login.ts'
import { ListQuery, listOf, query } from '../../contract/schemas.ts'
import { isSameAccount } from '../../core/monitors/same-login.ts'
import { found } from '../../manage/errors.ts'
import {
  applyPreset,
  createMonitor,
  knownMonitor,
  removeMonitor,
  requireUnpaused,
  testMonitor,
  validateMonitor,
} from '../../manage/monitors/monitors.ts'
import { changeWithSameLogins, findSameLogins } from '../../manage/monitors/same-login.ts'
import { listTimeChanges } from '../../store/access/audit-log.ts'
import { findBareMonitor, findMonitor, type MonitorRow } from '../../store/monitors/monitor-rows.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { pageOf, pagingOf } from '../cursor.ts'
import { RateLimited } from '../problem.ts'
import { resourceRoutes } from '../resource.ts'
import { registerMonitorLists } from './monitor-lists.ts'
import { showMonitor } from './monitor-view.ts'

export const monitorRoutes = (app: ApiServer, context: ApiContext) =>
  resourceRoutes(app, context, {
    path: 'monitors',
    name: 'monitor',
    Shown: Monitor,
    stored: { table: 'monitors', find: findMonitor },
    async view() {
      const installation = await context.backing()
      return (row: MonitorRow) => showMonitor(row, installation)
    },
  })

export function registerMonitors(app: ApiServer, context: ApiContext): void {
  const routes = monitorRoutes(app, context)
  registerMonitorLists(app, context)
  routes.show({ summary: 'Show a monitor' }, (sql, whose, id) => findMonitor(sql, whose, id))
  const created =
    'Only `name`, `kind` and `target` are required; Mailscout derives the other settings, and keeps ' +
    'them right. The monitor is `pending` until its first test passes.'
  routes.create({ summary: 'Create a monitor', description: created, body: NewMonitor }, createMonitor)
  const changed =
    '`target` replaces the whole target. With another address, host, port, account or folder the monitor ' +
    'is `pending` again; another spelling of the same one changes nothing. Any change of `target` starts ' +
    'a test. A new escalation policy ' +
    'applies to an open incident at once. `preset` releases `period_s` and `follow_up`, unless they ' +
    'are given.'
  routes.change(
    { summary: 'Change a monitor', description: changed, body: MonitorChange },
    changeWithSameLogins,
  )
  const sameLogin = {
    operationId: 'listMonitorsWithSameLogin',
    summary: 'List the monitors that have the same login',
    description: 'The other monitors of its customer with the same user and secret, for `same_login_ids`.',
    needs: 'write' as const,
    response: { 200: SameLogins },
  }
  routes.route('GET', '/:id/same-login', sameLogin, ({ identity, params }) =>
    read(context, identity.customer_id, async (sql) => {
      const monitor = found(await findBareMonitor(sql, identity.customer_id, params.id), 'monitor')
      const { others } = await findSameLogins({ ...context, sql }, monitor)
      return {
        data: others.map(({ id, name, target }) => ({
          id,
          name,
          host: accessOf(target).host ?? null,
          recommended: isSameAccount(monitor.target, target),
        })),
      }
    }),
  )
  const preset = {
    tags: ['monitors'],
    operationId: 'applyMonitorPreset',
    summary: 'Give several monitors a preset',
    description: 'It releases their `period_s` and `follow_up`. All are changed, or none.',
    body: PresetChange,
    response: { 200: PresetResult },
  }
  app.post('/monitors/preset', { config: { needs: 'write' }, schema: preset }, (request, reply) =>
    change(context, { request, reply }, (tx) => applyPreset(tx, request.identity, request.body)),
  )
  const validation = {
    tags: ['monitors'],
    operationId: 'validateMonitor',
    summary: 'Check the settings of a new monitor',
    description: 'Invalid settings get the errors that creating the monitor would. Nothing is saved.',
    body: NewMonitor,
    response: { 204: Type.Null() },
  }
  app.post('/monitors/validation', { config: { needs: 'write' }, schema: validation }, (request, reply) =>
    change(context, { request, reply: reply.code(204) }, (tx) =>
      validateMonitor(tx, request.identity, request.body),
    ),
  )
  const changes = {
    operationId: 'listTimeToAlertChanges',
    summary: "List the changes of a monitor's time to alert",
    querystring: ListQuery,
    response: { 200: listOf(TimeChange) },
  }
  routes.route<unknown, Static<typeof ListQuery>>(
    'GET',
    '/:id/time-changes',
    changes,
    async ({ identity, params, query }) => {
      const paging = pagingOf(query)
      const rows = await read(context, identity.customer_id, async (sql) => {
        const { id } = found(await findBareMonitor(sql, identity.customer_id, params.id), 'monitor')
        return await listTimeChanges(sql, id, paging)
      })
      return pageOf(rows, paging.limit, (row) => ({ ...row, at: isoTime(row.at) }))
    },
  )
  const removed = 'Its tests stop and its open incident is closed. Results and incidents are kept.'
  routes.remove({ summary: 'Delete a monitor', description: removed }, removeMonitor)
  const test = {
    operationId: 'testMonitor',
    summary: 'Test a monitor now from every location',
    description:
      "The results appear in the monitor's list of results. A `daily_budget` may allow fewer, or none.",
    body: query({}),
    response: { 202: Jobs },
  }
  routes.route('POST', '/:id/test', test, async (request, reply) => {
    // Ends the built-in probe's old run, which would still refuse a network that was just allowed.
    await context.setup.builtIn?.review()
    return await change(context, { request, reply: reply.code(202) }, async (tx) => {
      const monitor = await knownMonitor(tx.sql, request.identity.customer_id, request.params.id)
      requireUnpaused(monitor)
      const allowed = context.testNow.take(monitor.id, context.runtime.monotonicMs())
      if (allowed.taken) return await testMonitor(tx, request.identity, monitor)
      throw new RateLimited(
        'This monitor was tested several times just now: try again later',
        allowed.retryAfterS,
      )
    })
  })
}
