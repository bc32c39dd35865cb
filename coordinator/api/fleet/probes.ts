import type { Static } from 'typebox'
import { Enrolling, NewProbe, Probe, ProbeChange, TokenRequest } from '../../contract/fleet/probes.ts'
import { ListQuery } from '../../contract/schemas.ts'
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

const showEnrollment = ({ row, token }: Enrollment) => ({ ...showProbe(row), enrolment_token: token })
const secret = 'enrolment_token'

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
  const response = { 201: Enrolling }
  const creation = {
    operationId: 'createProbe',
    summary: 'Create a probe',
    description: 'Start the probe with the `enrolment_token` from the response.',
    body: NewProbe,
    response,
  }
  routes.route<Static<typeof NewProbe>>('POST', '', creation, async (request, reply) =>
    change(context, { request, reply: reply.code(201), secret }, async (tx) =>
      showEnrollment(await createProbe(tx, request.identity, request.body)),
    ),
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
    change(context, { request, reply: reply.code(201), secret }, async (tx) =>
      showEnrollment(await renewEnrollment(tx, request.identity, { ...request.body, ...request.params })),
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
