import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { Discovery, NewDiscovery } from '../../contract/monitors/discoveries.ts'
import { ById } from '../../contract/schemas.ts'
import { admitDiscovery } from '../../core/monitors/discovery/admission.ts'
import type { FleetProbe } from '../../core/monitors/discovery/fleet.ts'
import { propose } from '../../core/monitors/discovery/propose.ts'
import { softwareOf } from '../../core/monitors/discovery/software.ts'
import { recommendedTest, stackOf } from '../../core/monitors/discovery/stacks.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import { remedyFor } from '../../core/text/remedies.ts'
import { requireCustomer } from '../../manage/access/known-customer.ts'
import { type Actor, audit, customerOf, type Tx } from '../../manage/actor.ts'
import { fieldError, found } from '../../manage/errors.ts'
import { announce } from '../../store/db/announce.ts'
import {
  type DiscoveryRow,
  findDiscovery,
  hasDiscoverer,
  insertDiscovery,
  lockDiscoveryLoad,
  readFleetAbilities,
} from '../../store/monitors/discoveries.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { awaitBuiltInProbe } from '../fleet/built-in-probe.ts'
import { RateLimited } from '../problem.ts'

export function registerDiscoveries(app: ApiServer, context: ApiContext): void {
  app.post(
    '/discoveries',
    {
      config: { needs: 'write' },
      schema: {
        tags: ['monitors'],
        operationId: 'createDiscovery',
        summary: 'Discover the mail services of a domain',
        description:
          'A probe looks up MX, SRV and autoconfig records and tries the servers, without logging in. Poll ' +
          '`GET /v1/discoveries/{id}` for the proposed monitors. No monitor is created.',
        body: NewDiscovery,
        response: { 202: Discovery },
      },
    },
    // Use the system connection, because a probe's limit counts the discoveries of all customers.
    async (request, reply) => {
      const { probe_id: wanted } = request.body
      if ((wanted ?? builtInProbeId) === builtInProbeId)
        await awaitBuiltInProbe(context, () => hasDiscoverer(context.database.system, wanted))
      return change(context, { request, reply: reply.code(202), whose: null }, async (tx) =>
        showDiscovery(await startDiscovery(tx, request.identity, request.body), [], {
          reader: request.identity,
        }),
      )
    },
  )
  app.get(
    '/discoveries/:id',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['monitors'],
        operationId: 'getDiscovery',
        summary: 'Show a discovery and its proposed monitors',
        params: ById,
        response: { 200: Discovery },
      },
    },
    async ({ identity, params }) => {
      const whose = identity.customer_id
      const row = found(
        await read(context, whose, (sql) => findDiscovery(sql, whose, params.id)),
        'discovery',
      )
      const fleet = row.report === null ? [] : await readFleetAbilities(context.database.system)
      const hasForwardMailbox = context.settings.forwardMailbox !== null
      return showDiscovery(row, fleet, { reader: identity, hasForwardMailbox })
    },
  )
}

async function startDiscovery(tx: Tx, actor: Actor, input: Static<typeof NewDiscovery>) {
  const { subject, customer_id: named, probe_id: wanted } = input
  const customer_id = actor.customer_id === null && named === undefined ? null : customerOf(actor, named)
  if (customer_id !== null) await requireCustomer(tx.sql, customer_id)
  const { load, probes } = await lockDiscoveryLoad(tx.sql, customer_id)
  const able = probes.filter(({ id }) => id === (wanted ?? id))
  if (able.length === 0 && wanted !== undefined)
    throw fieldError('probe_id', 'is not a connected probe that can run discoveries', 'CONFLICT')
  if (able.length === 0)
    throw new MailscoutError(
      'CONFLICT',
      `No connected probe can look up a domain: ${remedyFor(actor, 'add_discoverer')}, or add a single ` +
        'monitor by hand',
    )
  const admission = admitDiscovery(load, able)
  if ('refusal' in admission) throw new RateLimited(admission.refusal, admission.retry_after_s)
  const row = await insertDiscovery(tx.sql, { id: uuidv7(tx.runtime), customer_id, subject, ...admission })
  await announce(tx.sql, 'probe', { probe_id: row.probe_id, discoveries: true })
  await audit(tx, actor, 'discovery.start', row, { subject })
  return row
}

function showDiscovery(
  row: DiscoveryRow,
  fleet: readonly FleetProbe[],
  options: Parameters<typeof propose>[2],
): Discovery {
  const { id, customer_id, probe_id, subject, report } = row
  const failure =
    report?.refusal ?? (report || row.is_running ? null : 'The probe did not answer. Try again.')
  const { proposals, advice } =
    report && failure === null
      ? propose({ subject, probe_id, report }, fleet, options)
      : { proposals: [], advice: [] }
  const stack = stackOf(report?.services ?? [])
  const owner = customer_id === null ? {} : { customer_id }
  return {
    id,
    customer_id,
    probe_id,
    subject,
    state: row.is_running ? 'running' : failure === null ? 'done' : 'failed',
    failure,
    provider: report?.provider ?? null,
    software: softwareOf(report?.services ?? []),
    stack,
    recommended_test: stack && report?.mx_problem === undefined ? recommendedTest(stack) : null,
    private_addresses: report?.private_addresses ?? [],
    proposals: proposals.map(({ name_parts: _, ...proposal }) => ({
      ...proposal,
      monitor: {
        ...owner,
        ...proposal.monitor,
      } as Discovery['proposals'][number]['monitor'],
    })),
    advice,
    created_at: isoTime(row.created_at),
    expires_at: isoTime(row.expires_at),
  }
}
