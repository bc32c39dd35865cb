import { isOfKind } from '../../../common/wire/assignment.ts'
import {
  Rollout,
  RolloutDone,
  RolloutQuery,
  RolloutRequest,
  rolloutMonitorsMax,
} from '../../contract/fleet/rollout.ts'
import { nextStep } from '../../core/fleet/rollout.ts'
import { domainsToPin } from '../../core/operations/readiness/return-domains.ts'
import { raiseQuorum, testFromNewLocations } from '../../manage/fleet/rollout.ts'
import type { Sql } from '../../store/db/connection.ts'
import { returnDomains } from '../../store/fleet/probes.ts'
import { type RolloutRow, readRollout } from '../../store/fleet/rollout.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { pageOf, pagingOf } from '../cursor.ts'
import { RateLimited } from '../problem.ts'

const limit = rolloutMonitorsMax
const config = { needs: 'operator' } as const
const tags = ['probes']

export function registerRollout(app: ApiServer, context: ApiContext): void {
  const read = (sql: Sql, monitor_ids: string[]) =>
    readRollout(sql, { limit, monitor_ids }, context.setup.returnDomains)
  const step = { tags, body: RolloutRequest, response: { 200: RolloutDone } }

  app.get(
    '/rollout',
    {
      config,
      schema: {
        tags,
        operationId: 'getLocationRollout',
        summary: 'List what monitors need in order to use new locations',
        description:
          'The responders to update, the tests to run, and the monitors that can have a quorum of two.',
        querystring: RolloutQuery,
        response: { 200: Rollout },
      },
    },
    async ({ query }) => {
      const { system } = context.database
      const named = context.setup.returnDomains
      const scope = { limit: limit + 1, before: pagingOf(query).before, customer_id: query.customer_id }
      const { data, next_cursor } = pageOf(await readRollout(system, scope, named), limit, showStep)
      return {
        return_domains: domainsToPin(named, await returnDomains(system)),
        data: data.filter(({ waiting_for, vantages }) => waiting_for.length > 0 || vantages !== null),
        next_cursor,
      }
    },
  )

  app.post(
    '/rollout/tests',
    {
      config,
      schema: {
        ...step,
        operationId: 'testNewLocations',
        summary: 'Test monitors from the locations that they wait for',
        description: 'A location that is not assigned to a monitor cannot cause an alert with this test.',
      },
    },
    (request, reply) =>
      change(context, { request, reply }, async (tx) => {
        const monitors = await read(tx.sql, request.body.monitor_ids)
        const allowed = monitors.filter(({ id }) => context.testNow.take(id, tx.runtime.monotonicMs()).taken)
        if (allowed.length === 0 && monitors.length > 0)
          throw new RateLimited('These monitors were tested several times just now: try again later', 60)
        return { monitor_ids: await testFromNewLocations(tx, request.identity, allowed) }
      }),
  )

  app.post(
    '/rollout/quorum',
    {
      config,
      schema: {
        ...step,
        operationId: 'raiseQuorum',
        summary: 'Give monitors a quorum of two',
        description: 'Each gets up to three locations, and keeps its status and history.',
      },
    },
    (request, reply) =>
      change(context, { request, reply }, async (tx) => ({
        monitor_ids: await raiseQuorum(tx, request.identity, await read(tx.sql, request.body.monitor_ids)),
      })),
  )
}

function showStep(monitor: RolloutRow) {
  const { id, customer_id, name, kind } = monitor
  const step = nextStep(monitor)
  return {
    id,
    customer_id,
    name,
    kind,
    ...step,
    address: isOfKind(monitor, 'roundtrip') ? monitor.target.address : null,
    waiting_for: step.waiting_for.map(({ probe_id, name, last_outcome }) => ({
      probe_id,
      probe_name: name,
      last_outcome,
    })),
  }
}
