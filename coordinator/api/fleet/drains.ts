import { Drain, DrainRequest } from '../../contract/fleet/drains.ts'
import { Probe } from '../../contract/fleet/probes.ts'
import { ById, ListQuery } from '../../contract/schemas.ts'
import { readDrainEffect } from '../../flow/fleet/drain-effect.ts'
import { found } from '../../manage/errors.ts'
import { drainProbe, endDrain } from '../../manage/fleet/drains.ts'
import type { Paging } from '../../store/db/listing.ts'
import { findProbe } from '../../store/fleet/probes.ts'
import { change } from '../change.ts'
import type { ApiServer, RouteContext } from '../context.ts'
import { pageOf, pagingOf } from '../cursor.ts'
import { showProbe } from '../views.ts'

const path = '/probes/:id/drain'
const ofProbe = { tags: ['probes'], params: ById }
/** The effect is computed for each of the probe's monitors. */
const heavy = { needs: 'operator', heavy: true } as const

export function registerDrains(app: ApiServer, context: RouteContext): void {
  async function showDrain(probe: Probe, paging: Paging): Promise<Drain> {
    const effect = await readDrainEffect(context.database.system, probe.id, paging)
    const page = pageOf(effect.losing, paging.limit, ({ id, customer_id, name, quorum, locations }) => ({
      id,
      customer_id,
      name,
      quorum,
      locations,
    }))
    return {
      probe,
      moving: effect.moving,
      untested: effect.untested,
      staying: effect.staying,
      failing_elsewhere: effect.failing_elsewhere,
      lowering_quorum: effect.lowering_quorum,
      losing_quorum: { count: effect.losing_quorum, ...page },
    }
  }

  app.get(
    path,
    {
      config: heavy,
      schema: {
        ...ofProbe,
        operationId: 'previewProbeDrain',
        summary: 'Show what draining a probe does',
        description: 'It changes nothing. During a drain, it shows how many monitors have yet to move.',
        querystring: ListQuery,
        response: { 200: Drain },
      },
    },
    async ({ params, query }) =>
      showDrain(
        showProbe(found(await findProbe(context.database.system, params.id), 'probe')),
        pagingOf(query),
      ),
  )

  app.post(
    path,
    {
      config: heavy,
      schema: {
        ...ofProbe,
        operationId: 'drainProbe',
        summary: 'Drain a probe for service',
        description:
          'Each of its monitors moves once a test from another probe has passed. Its absence is not ' +
          'reported until the drain ends. Monitors still alert. Repeat the request to change the end. For ' +
          'the outcome of those tests and further pages of `losing_quorum`, use `GET`.',
        body: DrainRequest,
        response: { 200: Drain },
      },
    },
    async (request, reply) => {
      const probe = await change(context, { request, reply }, async (tx) =>
        showProbe(await drainProbe(tx, request.identity, { ...request.body, ...request.params })),
      )
      // After the commit, so that the probe's row is not locked meanwhile, and the later of two concurrent
      // drains sees both.
      return showDrain(probe, pagingOf({}))
    },
  )

  app.delete(
    path,
    {
      config: { needs: 'operator' },
      schema: {
        ...ofProbe,
        operationId: 'endProbeDrain',
        summary: 'End the drain of a probe',
        description:
          'It gets the monitors that lack an independent location. The others stay where they are.',
        response: { 200: Probe },
      },
    },
    (request, reply) =>
      change(context, { request, reply }, async (tx) =>
        showProbe(await endDrain(tx, request.identity, request.params)),
      ),
  )
}
