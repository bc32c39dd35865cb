import {
  Rollout,
  RolloutDone,
  RolloutQuery,
  RolloutRequest,
  rolloutMonitorsMax,
} from '../../contract/fleet/rollout.ts'
import { type TrialState, trialText } from '../../core/fleet/trial-states.ts'
import { domainsToPin } from '../../core/operations/readiness/return-domains.ts'
import { testFromNewLocations } from '../../manage/fleet/rollout.ts'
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

  app.get(
    '/rollout',
    {
      config,
      schema: {
        tags,
        operationId: 'getLocationRollout',
        summary: 'List the monitors that a location has yet to join',
        description: 'A location joins a monitor by passing it, and Mailscout runs these trials by itself.',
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
        data,
        next_cursor,
      }
    },
  )

  app.post(
    '/rollout/tests',
    {
      config,
      schema: {
        tags,
        operationId: 'testNewLocations',
        summary: 'Repeat the trials of these monitors now',
        description: 'A trial that fails alerts nobody.',
        body: RolloutRequest,
        response: { 200: RolloutDone },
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
}

const outcomes: Partial<Record<TrialState, string | null>> = {
  running: null,
  no_room: null,
  no_reply: 'timeout',
  not_allowed: 'not_run',
}

const showStep = ({ trials, ...monitor }: RolloutRow) => ({
  ...monitor,
  vantages: null,
  waiting_for: trials.map(({ probe_id, probe_name, state }) => ({
    probe_id,
    probe_name,
    last_outcome: state in outcomes ? (outcomes[state] ?? null) : state,
    text: trialText(state),
  })),
})
