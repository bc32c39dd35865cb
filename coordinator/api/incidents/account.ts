import { AccountQuery, IncidentAccount } from '../../contract/incidents/account.ts'
import { ById } from '../../contract/schemas.ts'
import { accountText, paragraphsOf } from '../../core/incidents/account/account.ts'
import { readAccount } from '../../flow/incidents/account.ts'
import { found } from '../../manage/errors.ts'
import { findIncident } from '../../store/incidents/incidents.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'

const schema = {
  tags: ['incidents'],
  operationId: 'getIncidentAccount',
  summary: 'Describe an incident in plain sentences',
  description: 'For people to read. The wording may change, so a program uses the fields of the incident.',
  params: ById,
  querystring: AccountQuery,
  response: { 200: IncidentAccount },
}

export function registerAccount(app: ApiServer, context: ApiContext): void {
  app.get('/incidents/:id/account', { config: { needs: 'read' }, schema }, ({ identity, params, query }) => {
    const whose = identity.customer_id
    const reader = whose === null ? (query.for ?? 'operator') : 'customer'
    return read(context, whose, async (sql) => {
      const incident = found(await findIncident(sql, whose, params.id), 'incident')
      const account = found(await readAccount(sql, incident, reader, query.time_zone), 'incident')
      return {
        incident_id: incident.id,
        for: reader,
        title: account.title,
        paragraphs: paragraphsOf(account),
        text: accountText(account),
      }
    })
  })
}
