/** Pausing one monitor, or all of a customer. */

import { type Static, Type } from 'typebox'
import { Monitor, NewPause } from '../../contract/monitors.ts'
import { ById, field, Int, query } from '../../contract/schemas.ts'
import { startCustomerAction } from '../../flow/access/customer-actions.ts'
import { pauseMonitor, resumeMonitor } from '../../flow/monitors/pause.ts'
import { fieldFault } from '../../manage/faults.ts'
import { lockKnownCustomer } from '../../manage/known-customer.ts'
import { readTime } from '../../manage/read-time.ts'
import { countRemainingMonitors, saveCustomerAction } from '../../store/access/customer-actions.ts'
import { databaseNowMs } from '../../store/db/clock.ts'
import type { Sql } from '../../store/db/connection.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { showMonitor } from './monitor-view.ts'
import { knownMonitor, monitorForChange } from './monitors.ts'

const Touched = Type.Object({ monitors: field(Int, 'How many monitors it applies to', 3) })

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
      const pause = { by: request.identity.name, with_customer: false }
      if (verb === 'resume') await resumeMonitor(context, sql, { id, customer_id })
      else await pauseMonitor(context, sql, { id, customer_id }, pause, await endOf(sql, request.body))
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
    description:
      `${description} A monitor with a pause of its own keeps that. Beyond 500 monitors, the rest follows ` +
      'in the background: `monitors_paused` of the customer shows the progress.',
    params: ById,
    body,
    response: { 200: Touched },
  }
  app.post(`/customers/:id/${verb}`, { config: { needs: 'operator' }, schema }, async (request, reply) => {
    const { id } = request.params
    const options = { request, reply, action: `customer.${verb}`, whose: null }
    const answer = await change(context, options, async (sql) => {
      await lockKnownCustomer(sql, id)
      const until_at = await endOf(sql, request.body)
      const action = { customer_id: id, action: verb, actor: request.identity.name, until_at }
      await saveCustomerAction(sql, action)
      return {
        body: { monitors: await countRemainingMonitors(sql, action) },
        object: `customer ${id}`,
        customer_id: id,
        detail: { ...request.body },
      }
    })
    await startCustomerAction(context, id)
    return answer
  })
}

async function endOf(sql: Sql, { until }: Static<typeof NewPause>): Promise<number | null> {
  const untilMs = until ? readTime('until', until) : null
  if (untilMs !== null && untilMs <= (await databaseNowMs(sql)))
    throw fieldFault('until', 'must be in the future')
  return untilMs
}
