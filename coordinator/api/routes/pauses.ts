/** Pausing one monitor, or all of a customer. */
import type { FastifyRequest } from 'fastify'
import { type Static, Type } from 'typebox'
import { pauseMonitor, resumeMonitor } from '../../flow/pause.ts'
import { databaseNowMs } from '../../store/clock.ts'
import type { Sql } from '../../store/connection.ts'
import type { MonitorKey } from '../../store/pauses.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { lockWholeCustomer } from '../known-customer.ts'
import { Monitor, showMonitor } from '../monitor-view.ts'
import { fieldFault } from '../problem.ts'
import { readTime } from '../read-time.ts'
import { ById, field, Int, query, Time } from '../schemas.ts'
import { knownMonitor, monitorForChange } from './monitors.ts'

const NewPause = query({
  until: Type.Optional(
    field(
      Type.Union([Time, Type.Null()]),
      'When tests go on; null or left out: when somebody resumes them',
      '2026-11-29T03:00:00.000Z',
    ),
  ),
})
const Touched = Type.Object({ monitors: field(Int, 'How many monitors that were', 3) })

const verbs = {
  pause: {
    word: 'Pause',
    body: NewPause,
    description:
      'Tests end, and an open incident closes as by hand. The time counts neither as up nor as down. ' +
      'Repeat it to change the end.',
  },
  resume: {
    word: 'Resume',
    body: query({}),
    description: 'Every vantage tests at once, and an outage that still lasts pages anew.',
  },
}
type Verb = keyof typeof verbs

export function registerPauses(app: ApiServer, context: ApiContext): void {
  for (const verb of ['pause', 'resume'] as const) {
    addOfMonitor(app, context, verb)
    addOfCustomer(app, context, verb)
  }
}

function addOfMonitor(app: ApiServer, context: ApiContext, verb: Verb): void {
  const { word, ...own } = verbs[verb]
  const schema = {
    ...own,
    tags: ['monitors'],
    summary: `${word} a monitor`,
    params: ById,
    response: { 200: Monitor },
  }
  app.post(`/monitors/:id/${verb}`, { config: { needs: 'write' }, schema }, async (request, reply) => {
    const whose = request.identity.customer_id
    const backing = await context.backing()
    return change(context, { request, reply, action: `monitor.${verb}`, whose }, async (sql) => {
      const { id, customer_id } = await monitorForChange(sql, whose, request.params.id)
      await carryOut(context, sql, request, { verb, monitors: [{ id, customer_id }], with_customer: false })
      const body = showMonitor(await knownMonitor(sql, whose, id), backing)
      return { body, object: `monitor ${id}`, customer_id, detail: { ...request.body } }
    })
  })
}

function addOfCustomer(app: ApiServer, context: ApiContext, verb: Verb): void {
  const { word, body, description } = verbs[verb]
  const schema = {
    tags: ['customers'],
    summary: `${word} the monitors of a customer`,
    description: `${description} A monitor with a pause of its own keeps that.`,
    params: ById,
    body,
    response: { 200: Touched },
  }
  app.post(`/customers/:id/${verb}`, { config: { needs: 'operator' }, schema }, async (request, reply) =>
    change(context, { request, reply, action: `customer.${verb}`, whose: null }, async (sql) => {
      const { id } = request.params
      const all = await lockWholeCustomer(sql, id)
      const monitors = all.filter(({ pause }) => pause?.with_customer ?? verb === 'pause')
      await carryOut(context, sql, request, { verb, monitors, with_customer: true })
      return {
        body: { monitors: monitors.length },
        object: `customer ${id}`,
        customer_id: id,
        detail: { ...request.body },
      }
    }),
  )
}

async function carryOut(
  context: ApiContext,
  sql: Sql,
  { identity, body }: Pick<FastifyRequest, 'identity'> & { body: Static<typeof NewPause> },
  { verb, monitors, with_customer }: { verb: Verb; monitors: MonitorKey[]; with_customer: boolean },
): Promise<void> {
  const untilMs = body.until ? readTime('until', body.until) : null
  if (untilMs !== null && untilMs <= (await databaseNowMs(sql)))
    throw fieldFault('until', 'must be in the future')
  for (const monitor of monitors) {
    if (verb === 'resume') await resumeMonitor(context, sql, monitor)
    else await pauseMonitor(context, sql, monitor, { by: identity.name, with_customer }, untilMs)
  }
}
