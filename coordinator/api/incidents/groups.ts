import { Type } from 'typebox'
import { Incident } from '../../contract/incidents/incidents.ts'
import { nameSchemas } from '../../contract/names.ts'
import { IncidentId, query } from '../../contract/schemas.ts'
import { audit } from '../../manage/actor.ts'
import { found } from '../../manage/errors.ts'
import { groupMax } from '../../store/alerting/shown.ts'
import { findIncidents } from '../../store/incidents/incidents.ts'
import { change } from '../change.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { acknowledgeAs } from './acknowledge.ts'
import { showIncidents } from './incident-view.ts'

const IncidentIds = query({
  ids: Type.Array(IncidentId, { minItems: 1, maxItems: groupMax, description: 'The incidents' }),
})
const AcknowledgedIncidents = Type.Object({
  data: Type.Array(Incident, { description: 'The same incidents' }),
})
nameSchemas({ IncidentIds, AcknowledgedIncidents })

const schema = {
  tags: ['incidents'],
  operationId: 'acknowledgeIncidents',
  summary: 'Acknowledge several incidents',
  description:
    'Acknowledges exactly these, or none if one of them does not exist. An incident that opens at the same ' +
    'server meanwhile still escalates.',
  body: IncidentIds,
  response: { 200: AcknowledgedIncidents },
}

export function registerIncidentGroups(app: ApiServer, context: ApiContext): void {
  app.post('/incidents/acknowledge', { config: { needs: 'write' }, schema }, (request, reply) =>
    change(context, { request, reply }, async (tx) => {
      const { identity } = request
      // Sort, so that rows are always locked in the same order.
      const ids = [...new Set(request.body.ids)].sort()
      const read = () => findIncidents(tx.sql, identity.customer_id, ids)
      const known = new Map((await read()).map((incident) => [incident.id, incident]))
      for (const incident of ids.map((id) => found(known.get(id), 'incident')))
        if (await acknowledgeAs(tx, incident, identity))
          await audit(tx, identity, 'incident.acknowledge', incident)
      return { data: await showIncidents(tx.sql, identity.customer_id, await read()) }
    }),
  )
}
