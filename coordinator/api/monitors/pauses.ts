import { Type } from 'typebox'
import { NewPause } from '../../contract/monitors/monitors.ts'
import { nameSchemas } from '../../contract/names.ts'
import { ById, field, Int, query } from '../../contract/schemas.ts'
import { startCustomerAction } from '../../flow/access/customer-actions.ts'
import { pauseOrResumeCustomer, pauseOrResumeMonitor } from '../../manage/monitors/pauses.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { monitorRoutes } from './monitors.ts'

const Touched = Type.Object({ monitors: field(Int, 'How many monitors it applies to', 3) })
nameSchemas({ AffectedMonitors: Touched })

const verbs = [
  {
    verb: 'pause',
    word: 'Pause',
    body: NewPause,
    description:
      'Tests stop, and an open incident is closed without a recovery. Paused time counts neither as ' +
      'up nor as down. Repeat the request to change the end time.',
  },
  {
    verb: 'resume',
    word: 'Resume',
    body: query({}),
    description: 'Every location tests at once, and an outage that is still going on is alerted again.',
  },
] as const

export function registerPauses(app: ApiServer, context: ApiContext): void {
  for (const { verb, word, body, description } of verbs) {
    monitorRoutes(app, context).change(
      { verb, summary: `${word} a monitor`, body, description },
      (tx, actor, input) => pauseOrResumeMonitor(tx, actor, { ...input, verb }),
    )
    const schema = {
      tags: ['customers'],
      operationId: `${verb}Customer`,
      summary: `${word} the monitors of a customer`,
      description:
        `${description} A monitor that was paused individually stays so. Beyond 500 monitors, the rest ` +
        "follows in the background: the customer's `monitors_paused` shows the progress.",
      params: ById,
      body,
      response: { 200: Touched },
    }
    app.post(`/customers/:id/${verb}`, { config: { needs: 'operator' }, schema }, async (request, reply) => {
      const input = { ...request.body, ...request.params, verb }
      const answer = await change(context, { request, reply }, async (tx) => ({
        monitors: await pauseOrResumeCustomer(tx, request.identity, input),
      }))
      await startCustomerAction(context, input.id)
      return answer
    })
  }
}
