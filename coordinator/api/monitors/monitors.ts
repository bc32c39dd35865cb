import { Type } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { jobStartMsMax } from '../../../common/limits.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { secretsOf } from '../../../common/wire/assignment.ts'
import type { MonitorSettings } from '../../contract/monitor-settings.ts'
import { Jobs, Monitor, MonitorChange, NewMonitor } from '../../contract/monitors.ts'
import { ById, query } from '../../contract/schemas.ts'
import type { ApiTarget } from '../../contract/target.ts'
import { removeMonitor } from '../../flow/monitors/remove-monitor.ts'
import { moveTarget } from '../../flow/monitors/target.ts'
import { type FieldFault, fieldFault, found, RequestFault } from '../../manage/faults.ts'
import { levelOf, requireWithinQuota } from '../../manage/known-customer.ts'
import { showTarget, type TakenTarget, takeTarget } from '../../manage/login.ts'
import {
  beyondLevel,
  completeMonitor,
  contradictions,
  type MonitorRequest,
  needsReassignment,
} from '../../manage/monitor-rules.ts'
import { goesElsewhere } from '../../manage/target-identity.ts'
import { lockEscalationPolicy } from '../../store/alerts/escalation-policies.ts'
import { amendPaging } from '../../store/alerts/incident-steps.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Whose } from '../../store/db/listing.ts'
import { transactionOn } from '../../store/flow-store.ts'
import { insertJob } from '../../store/incidents/judging.ts'
import { keepMailSystem } from '../../store/monitors/mail-systems.ts'
import {
  assignedProbes,
  findMonitor,
  insertMonitor,
  lockMonitorForChange,
  type MonitorRow,
  replaceMonitor,
} from '../../store/monitors/monitors.ts'
import { deleteSecrets, insertSecret } from '../../store/monitors/secrets.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, customerOf, read } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { registerMonitorLists } from './monitor-lists.ts'
import { showMonitor } from './monitor-view.ts'

const schema = { tags: ['monitors'] }

export function registerMonitors(app: ApiServer, context: ApiContext): void {
  registerMonitorLists(app, context)
  addReads(app, context)
  addCreation(app, context)
  addChange(app, context)
  addEndAndTest(app, context)
}

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/monitors/:id',
    {
      config: { needs: 'read' },
      schema: { ...schema, summary: 'Show a monitor', params: ById, response: { 200: Monitor } },
    },
    async (request) => {
      const whose = request.identity.customer_id
      const backing = await context.backing()
      return showMonitor(
        await read(context, whose, (sql) => knownMonitor(sql, whose, request.params.id)),
        backing,
      )
    },
  )
}

function addCreation(app: ApiServer, context: ApiContext): void {
  app.post(
    '/monitors',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Create a monitor',
        description:
          'Only name, kind and target are required. The rest follows the service level. The monitor is ' +
          '`pending` until the first mail comes back.',
        body: NewMonitor,
        response: { 201: Monitor },
      },
    },
    async (request, reply) => {
      const customer_id = customerOf(request, request.body.customer_id)
      const { customer_id: _, ...settings } = request.body
      const backing = await context.backing()
      return change(
        context,
        { request, reply: reply.code(201), action: 'monitor.create', whose: customer_id },
        async (sql) => {
          const prepared = await prepareMonitor(context, sql, customer_id, settings)
          const id = await createMonitor(context, sql, customer_id, prepared)
          const body = showMonitor(await knownMonitor(sql, customer_id, id), backing)
          const detail = { ...prepared.monitor, target: showTarget(prepared.monitor.target) }
          return { body, object: `monitor ${id}`, customer_id, detail }
        },
      )
    },
  )
}

function addChange(app: ApiServer, context: ApiContext): void {
  app.patch(
    '/monitors/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Change a monitor',
        description:
          '`target` replaces the whole target. With another address, host, port, account or folder the ' +
          'monitor is `pending` again; another spelling of the same one changes nothing. An open incident ' +
          'follows a new escalation policy at once.',
        params: ById,
        body: MonitorChange,
        response: { 200: Monitor },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      const backing = await context.backing()
      return change(context, { request, reply, action: 'monitor.change', whose }, async (sql) => {
        const before = await monitorForChange(sql, whose, request.params.id)
        const { id, customer_id } = before
        if ((request.body.kind ?? before.kind) !== before.kind)
          throw fieldFault('kind', 'cannot be changed: create a monitor of that kind, and delete this one')
        const given = request.body.target ?? showTarget(before.target)
        const taken = takeTarget(before.kind, given, () => uuidv7(context.runtime), before.target)
        const after = { ...before, ...request.body, target: taken.target }
        await checkMonitor(sql, customer_id, after, taken.faults)
        await keepPassword(context, sql, customer_id, taken)
        const reassign = needsReassignment(before, after)
        const moved = goesElsewhere(before.target, after.target)
        if (moved) await moveTarget({ ...context, ...transactionOn(sql) }, { customer_id, monitor_id: id })
        await replaceMonitor(sql, after, { reassign, moved })
        const left = secretsOf(before).filter((secret) => !secretsOf(after).includes(secret))
        await deleteSecrets(sql, customer_id, left)
        const movesPages = (['escalation_policy_id', 'mail_system_id'] as const).some(
          (name) => after[name] !== before[name],
        )
        if (movesPages) await amendPaging(sql, customer_id, [id])
        if (reassign) await announce(sql, 'assign')
        await announce(sql, 'judge')
        await announce(sql, 'live', { kind: 'monitor', customer_id, id })
        const body = showMonitor(await knownMonitor(sql, whose, id), backing)
        const detail = {
          ...request.body,
          ...(request.body.target && { target: showTarget(after.target) }),
          ...(taken.secret && { password_changed: true }),
        }
        return { body, object: `monitor ${id}`, customer_id, detail }
      })
    },
  )
}

function addEndAndTest(app: ApiServer, context: ApiContext): void {
  app.delete(
    '/monitors/:id',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Delete a monitor',
        description: 'Its tests and its open incident end. Results and incidents stay.',
        params: ById,
        response: { 204: Type.Null() },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      await change(context, { request, reply, action: 'monitor.delete', whose }, async (sql) => {
        const monitor = await monitorForChange(sql, whose, request.params.id)
        const { id, customer_id } = monitor
        await removeMonitor(context, sql, monitor, request.identity.name)
        return { body: null, object: `monitor ${id}`, customer_id }
      })
      return reply.code(204).send(null)
    },
  )

  app.post(
    '/monitors/:id/test',
    {
      config: { needs: 'write' },
      schema: {
        ...schema,
        summary: 'Test a monitor now from every vantage',
        description: 'The results appear among those of the monitor.',
        params: ById,
        body: query({}),
        response: { 202: Jobs },
      },
    },
    async (request, reply) => {
      const whose = request.identity.customer_id
      return change(
        context,
        { request, reply: reply.code(202), action: 'monitor.test', whose },
        async (sql) => {
          const { id, customer_id, pause } = await knownMonitor(sql, whose, request.params.id)
          if (pause !== null) throw new MailscoutError('CONFLICT', 'This monitor is paused: resume it first')
          const allowed = context.testNow.take(id, context.runtime.monotonicMs())
          if (!allowed.taken)
            throw new RateLimited(
              'This monitor was tested several times just now: its mail system gets a mail each time',
              allowed.retryAfterS,
            )
          const jobs = await orderTests(context, sql, customer_id, id)
          return { body: { jobs }, object: `monitor ${id}`, customer_id, detail: { jobs } }
        },
      )
    },
  )
}

async function orderTests(context: ApiContext, sql: Sql, customer_id: string, monitor_id: string) {
  const probeIds = await assignedProbes(sql, customer_id, monitor_id)
  if (probeIds.length === 0)
    throw new MailscoutError(
      'CONFLICT',
      'No probe has been given this monitor yet: wait until GET shows verdicts, or enrol a probe',
    )
  const jobs = probeIds.map((probe_id) => ({ id: uuidv7(context.runtime), probe_id }))
  for (const job of jobs) {
    await insertJob(sql, { ...job, customer_id, monitor_id, cause: 'test_now', expires_in_ms: jobStartMsMax })
    await announce(sql, 'probe', { probe_id: job.probe_id })
  }
  return jobs
}

export const knownMonitor = async (sql: Sql, whose: Whose, id: string): Promise<MonitorRow> =>
  found(await findMonitor(sql, whose, id), 'monitor')

export const monitorForChange = async (sql: Sql, whose: Whose, id: string) =>
  found(await lockMonitorForChange(sql, whose, id), 'monitor')

/** As it was asked for: the target may hold a password. */
export type NewMonitorRequest = Omit<MonitorRequest, 'target'> & { target: ApiTarget }
/** A monitor with all its settings, and the password that is kept beside it. */
export type PreparedMonitor = { monitor: MonitorSettings; taken: TakenTarget }

/** Throws if the settings cannot be had. */
export async function prepareMonitor(
  { runtime }: ApiContext,
  sql: Sql,
  customer_id: string,
  { target, ...settings }: NewMonitorRequest,
): Promise<PreparedMonitor> {
  const taken = takeTarget(settings.kind, target, () => uuidv7(runtime))
  const monitor = completeMonitor({ ...settings, target: taken.target }, await levelOf(sql, customer_id))
  await checkMonitor(sql, customer_id, monitor, taken.faults)
  return { monitor, taken }
}

/** Adds a monitor that `prepareMonitor` gave, and returns its id. */
export async function createMonitor(
  context: ApiContext,
  sql: Sql,
  customer_id: string,
  { monitor, taken }: PreparedMonitor,
): Promise<string> {
  const id = uuidv7(context.runtime)
  await keepPassword(context, sql, customer_id, taken)
  await insertMonitor(sql, { ...monitor, id, customer_id })
  await requireWithinQuota(sql, customer_id)
  await announce(sql, 'assign')
  await announce(sql, 'live', { kind: 'monitor', customer_id, id })
  return id
}

async function keepPassword(
  { secretKeys }: ApiContext,
  sql: Sql,
  customer_id: string,
  { secret }: TakenTarget,
): Promise<void> {
  if (secret === undefined) return
  await insertSecret(sql, secretKeys().encrypt({ customer_id, id: secret.id }, secret.password))
}

async function checkMonitor(
  sql: Sql,
  customerId: string,
  monitor: MonitorSettings,
  faultsOfLogin: FieldFault[],
): Promise<void> {
  const faults = [...contradictions(monitor), ...faultsOfLogin]
  const policyId = monitor.escalation_policy_id
  if (policyId !== null && !(await lockEscalationPolicy(sql, customerId, policyId)))
    faults.push({ field: 'escalation_policy_id', message: 'is no escalation policy of this customer' })
  const systemId = monitor.mail_system_id
  if (systemId !== null && !(await keepMailSystem(sql, customerId, systemId)))
    faults.push({ field: 'mail_system_id', message: 'is no mail system of this customer' })
  if (faults.length > 0) throw new RequestFault(faults)
  const beyond = beyondLevel(monitor, await levelOf(sql, customerId))
  if (beyond.length > 0) throw new RequestFault(beyond, 'SERVICE_LEVEL_EXCEEDED')
}
