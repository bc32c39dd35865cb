import type { Static } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { writeEnrolmentToken } from '../../../common/wire/enrolment-token.ts'
import { sha256 } from '../../../common/wire/keys.ts'
import { Enrolling, NewProbe, Probe, ProbeChange, TokenRequest } from '../../contract/probes.ts'
import { ById, ListQuery, listOf } from '../../contract/schemas.ts'
import { found, withFreeName } from '../../manage/faults.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import {
  findProbe,
  forgetProbeKey,
  insertProbe,
  listProbes,
  lockProbe,
  type ProbeRow,
  reassignMonitorsOf,
  retireProbe,
  setEnrolmentToken,
  updateProbe,
} from '../../store/fleet/probes.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { pageOf, pagingOf } from '../cursor.ts'
import { showProbe } from '../views.ts'

const schema = { tags: ['probes'] }

export function registerProbes(app: ApiServer, context: ApiContext): void {
  addReads(app, context)
  addChanges(app, context)
  addEnrolmentAndEnd(app, context)
}

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/probes',
    {
      config: { needs: 'operator' },
      schema: { ...schema, summary: 'List probes', querystring: ListQuery, response: { 200: listOf(Probe) } },
    },
    async (request) => {
      const paging = pagingOf(request.query)
      return pageOf(await listProbes(context.database.system, paging), paging.limit, showProbe)
    },
  )

  app.get(
    '/probes/:id',
    {
      config: { needs: 'operator' },
      schema: { ...schema, summary: 'Show a probe', params: ById, response: { 200: Probe } },
    },
    async ({ params }) => showProbe(found(await findProbe(context.database.system, params.id), 'probe')),
  )
}

function addChanges(app: ApiServer, context: ApiContext): void {
  app.post(
    '/probes',
    {
      config: { needs: 'operator' },
      schema: {
        ...schema,
        summary: 'Create a probe',
        description: 'Start the probe with the `enrolment_token` of the answer.',
        body: NewProbe,
        response: { 201: Enrolling },
      },
    },
    async (request, reply) =>
      change(
        context,
        { request, reply: reply.code(201), action: 'probe.create', whose: null },
        async (sql) => {
          const { name, region, asn = null, provider = null } = request.body
          const row = await withFreeName('probe', () =>
            insertProbe(sql, { id: uuidv7(context.runtime), name, region, asn, provider }),
          )
          return { ...(await enrolling(context, sql, row)), detail: request.body }
        },
      ),
  )

  app.patch(
    '/probes/:id',
    {
      config: { needs: 'operator' },
      schema: {
        ...schema,
        summary: 'Change a probe',
        description:
          'Another region or network may put two vantages of a monitor into one failure domain, so ' +
          'monitors are assigned anew.',
        params: ById,
        body: ProbeChange,
        response: { 200: Probe },
      },
    },
    async (request, reply) => {
      const { id } = request.params
      return change(context, { request, reply, action: 'probe.change', whose: null }, async (sql) => {
        const row = found(await withFreeName('probe', () => updateProbe(sql, id, request.body)), 'probe')
        if (request.body.region !== undefined || request.body.asn !== undefined) await moved(sql, id)
        await announce(sql, 'live', { kind: 'probe', customer_id: null, id })
        return { body: showProbe(row), object: `probe ${id}`, customer_id: null, detail: request.body }
      })
    },
  )
}

function addEnrolmentAndEnd(app: ApiServer, context: ApiContext): void {
  app.post(
    '/probes/:id/enrolment-token',
    {
      config: { needs: 'operator' },
      schema: {
        ...schema,
        summary: 'Get a new enrolment token for a probe',
        description: 'It replaces the one before.',
        params: ById,
        body: TokenRequest,
        response: { 201: Enrolling },
      },
    },
    async (request, reply) =>
      change(
        context,
        { request, reply: reply.code(201), action: 'probe.enrolment_token', whose: null },
        async (sql) => {
          const row = await knownProbe(sql, request.params.id)
          const reset = request.body.reset === true
          if (row.enrolled_at !== null && !reset)
            throw new MailscoutError(
              'CONFLICT',
              'This probe has enrolled: with "reset": true its key is taken away and it must enrol again',
            )
          if (row.enrolled_at !== null) await forgetKey(sql, row.id)
          return { ...(await enrolling(context, sql, row)), detail: { reset } }
        },
      ),
  )

  app.delete(
    '/probes/:id',
    {
      config: { needs: 'operator' },
      schema: {
        ...schema,
        summary: 'Retire a probe for good',
        description:
          'Its results stay. Other probes take over its monitors at once. Enrol its successor first: a ' +
          'monitor that is left with fewer independent vantages than its quorum becomes `unconfirmed` ' +
          '(`too_few_witnesses`), and the operator is paged.',
        params: ById,
        response: { 200: Probe },
      },
    },
    async (request, reply) =>
      change(context, { request, reply, action: 'probe.retire', whose: null }, async (sql) => {
        const { id } = await lockedProbe(sql, request.params.id)
        const row = await retireProbe(sql, id)
        await announce(sql, 'assign')
        await announce(sql, 'probe', { probe_id: id })
        await announce(sql, 'live', { kind: 'probe', customer_id: null, id })
        return { body: showProbe(row), object: `probe ${id}`, customer_id: null }
      }),
  )
}

const lockedProbe = async (sql: Sql, id: string): Promise<ProbeRow> =>
  found(await lockProbe(sql, id), 'probe')

/** Throws if the probe is retired. */
async function knownProbe(sql: Sql, id: string): Promise<ProbeRow> {
  const row = await lockedProbe(sql, id)
  if (row.retired_at !== null)
    throw new MailscoutError('CONFLICT', 'This probe is retired: create another one')
  return row
}

async function forgetKey(sql: Sql, id: string): Promise<void> {
  await forgetProbeKey(sql, id)
  await announce(sql, 'probe', { probe_id: id })
}

/** In its new region or network the probe may share a failure domain with other vantages of a monitor. */
async function moved(sql: Sql, id: string): Promise<void> {
  await reassignMonitorsOf(sql, id)
  await announce(sql, 'assign')
}

/** Makes an enrolment token for the probe and keeps only its hash. */
async function enrolling(context: ApiContext, sql: Sql, { id }: ProbeRow) {
  const token = writeEnrolmentToken(context.runtime.randomBytes(32), context.keys.rootKid)
  await setEnrolmentToken(sql, id, sha256(token))
  await announce(sql, 'live', { kind: 'probe', customer_id: null, id })
  const shown: Static<typeof Probe> = showProbe(await lockedProbe(sql, id))
  return {
    body: { ...shown, enrolment_token: token as string | null },
    repeatable: { ...shown, enrolment_token: null },
    object: `probe ${id}`,
    customer_id: null,
  }
}
