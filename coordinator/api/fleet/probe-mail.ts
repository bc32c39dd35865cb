import { Type } from 'typebox'
import {
  AcceptedAddress,
  ProbeMail,
  ProbeMailPreview,
  ProbeMailSetting,
  ProbeMailTest,
} from '../../contract/fleet/probe-mail.ts'
import { ById, ListQuery } from '../../contract/schemas.ts'
import { readMailEffect } from '../../flow/fleet/mail-effect.ts'
import { found } from '../../manage/errors.ts'
import { acceptHostAddress } from '../../manage/fleet/probe-mail.ts'
import { readMailPlan } from '../../manage/fleet/read-probe-mail.ts'
import { findProbe } from '../../store/fleet/probes.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { pageOf, pagingOf } from '../cursor.ts'
import type { MailChanges } from './mail-changes.ts'
import { showProbeMail } from './probe-mail-view.ts'

const path = '/probes/:id/mail'
const config = { needs: 'operator' } as const
const ofProbe = { tags: ['probes'], params: ById }

export function registerProbeMail(app: ApiServer, context: ApiContext, changes: MailChanges): void {
  const probeOf = async (id: string) => found(await findProbe(context.database.system, id), 'probe')

  app.get(
    path,
    {
      config,
      schema: {
        ...ofProbe,
        operationId: 'getProbeMail',
        summary: 'Show how a probe sends test messages and gets replies',
        response: { 200: ProbeMail },
      },
    },
    async ({ params }) => showProbeMail(context, await probeOf(params.id)),
  )

  app.post(
    `${path}/preview`,
    {
      config,
      schema: {
        ...ofProbe,
        operationId: 'previewProbeMail',
        summary: 'Show what other mail settings of a probe would affect',
        description: 'It changes nothing, and needs no password.',
        querystring: ListQuery,
        body: ProbeMailSetting,
        response: { 200: ProbeMailPreview },
      },
    },
    async ({ params, query, body }) => {
      const paging = pagingOf(query)
      const question = {
        probe: await probeOf(params.id),
        plan: readMailPlan(body),
        namedDomains: context.setup.returnDomains,
        references: context.settings.references,
      }
      const { monitors, ...effect } = await readMailEffect(context.database.system, question, paging)
      return { ...effect, ...pageOf(monitors, paging.limit, (monitor) => monitor) }
    },
  )

  app.post(
    `${path}/test`,
    {
      config,
      schema: {
        ...ofProbe,
        operationId: 'testProbeMail',
        summary: 'Test mail settings on a probe without saving them',
        description: 'The probe sends the return address a message. The response comes within 50 seconds.',
        body: ProbeMailSetting,
        response: { 200: ProbeMailTest },
      },
    },
    async ({ identity, params, body }) =>
      changes.test(identity, params.id, await changes.read(params.id, body)),
  )

  app.put(
    path,
    {
      config,
      schema: {
        ...ofProbe,
        operationId: 'setProbeMail',
        summary: "Set a probe's return address, inbox and relay",
        description:
          'The settings are tested first, unless they have just passed a test. If a step fails, nothing is ' +
          'saved and the error names it. The probe then switches to them, which ends `is_pending`.',
        body: ProbeMailSetting,
        response: { 200: ProbeMailTest },
      },
    },
    async (request, reply) => {
      const { id } = request.params
      return changes.save({ request, reply }, id, await changes.read(id, request.body))
    },
  )

  app.post(
    `${path}/accept`,
    {
      config,
      schema: {
        ...ofProbe,
        operationId: 'acceptProbeAddress',
        summary: "Accept a new return address that a probe's host sets",
        description: 'Until then, the probe has no certificate for it, and its mail tests do not count.',
        body: AcceptedAddress,
        response: { 200: ProbeMail },
      },
    },
    async (request, reply) => {
      const { identity, params, body } = request
      await change(context, { request, reply }, async (tx) => {
        await acceptHostAddress(tx, identity, params.id, body.address)
        // An Idempotency-Key needs an answer to store.
        return body
      })
      return showProbeMail(context, await probeOf(params.id))
    },
  )

  app.delete(
    path,
    {
      config,
      schema: {
        ...ofProbe,
        operationId: 'deleteProbeMail',
        summary: "Remove a probe's mail settings",
        description: 'It then runs service checks only, unless its host sets its mail.',
        response: { 204: Type.Null() },
      },
    },
    async (request, reply) => {
      await changes.remove({ request, reply }, request.params.id)
      return reply.code(204).send(null)
    },
  )
}
