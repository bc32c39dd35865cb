import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { ProbeEnrollment } from '../../contract/fleet/probe-installer.ts'
import { NewProbe, Probe, ProbeChange, TokenRequest } from '../../contract/fleet/probes.ts'
import { ListQuery } from '../../contract/schemas.ts'
import { inContainer, installCommand } from '../../core/fleet/install-commands.ts'
import type { Tx } from '../../manage/actor.ts'
import {
  changeProbe,
  createProbe,
  type Enrollment,
  removeProbe,
  renewEnrollment,
} from '../../manage/fleet/probes.ts'
import { findProbe, listProbes } from '../../store/fleet/probes.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { resourceRoutes } from '../resource.ts'
import { showProbe } from '../views.ts'
import { readInstaller } from './probe-installer.ts'

const secret = ['enrolment_token', 'install_command', 'container_command']

async function issueToken(
  context: ApiContext,
  request: FastifyRequest,
  reply: FastifyReply,
  issue: (tx: Tx) => Promise<Enrollment>,
) {
  // The token also serves a probe that is installed in another way.
  const installer = await readInstaller(context).catch(() => null)
  const response = await change(context, { request, reply: reply.code(201), secret }, async (tx) => {
    const { row, token } = await issue(tx)
    const command = installer && installCommand(installer, row.id, token)
    return {
      ...showProbe(row),
      enrolment_token: token,
      ...(command && { install_command: command, container_command: inContainer(command) }),
    }
  })
  // A replayed response may have been stored by a release without the commands.
  return { install_command: null, container_command: null, ...response }
}

export function registerProbes(app: ApiServer, context: ApiContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'probes',
    name: 'probe',
    Shown: Probe,
    stored: { table: 'probes', find: (sql, _, id) => findProbe(sql, id) },
    ofOperator: true,
    view: () => showProbe,
  })
  routes.list({ summary: 'List probes', needs: 'operator', querystring: ListQuery }, (sql, _, paging) =>
    listProbes(sql, paging),
  )
  routes.show({ summary: 'Show a probe', needs: 'operator' }, (sql, _, id) => findProbe(sql, id))
  const response = { 201: ProbeEnrollment }
  const creation = {
    operationId: 'createProbe',
    summary: 'Create a probe',
    description: "Run the `install_command` from the response on the probe's host.",
    body: NewProbe,
    response,
  }
  routes.route<Static<typeof NewProbe>>('POST', '', creation, async (request, reply) =>
    issueToken(context, request, reply, (tx) => createProbe(tx, request.identity, request.body)),
  )
  const description =
    'After a change of region or network, its monitors are reassigned to keep their locations independent.'
  routes.change({ summary: 'Change a probe', description, body: ProbeChange }, changeProbe)
  const renewal = {
    operationId: 'renewProbeEnrollment',
    summary: 'Create a new enrollment token for a probe',
    description: 'It replaces the previous one.',
    body: TokenRequest,
    response,
  }
  routes.route<Static<typeof TokenRequest>>('POST', '/:id/enrolment-token', renewal, async (request, reply) =>
    issueToken(context, request, reply, (tx) =>
      renewEnrollment(tx, request.identity, { ...request.body, ...request.params }),
    ),
  )
  const retirement = {
    operationId: 'retireProbe',
    conditional: true,
    summary: 'Retire a probe permanently',
    description:
      'Its results are kept, and others take over its monitors at once. Enroll its replacement first: ' +
      'a monitor that is left with fewer independent locations than its quorum reports an outage as ' +
      'MAYBE DOWN instead of DOWN.',
    response: { 200: Probe },
  }
  routes.route('DELETE', '/:id', retirement, async (request, reply) =>
    routes.changeIfMatch(request, reply, async (tx) =>
      showProbe(await removeProbe(tx, request.identity, request.params)),
    ),
  )
}
