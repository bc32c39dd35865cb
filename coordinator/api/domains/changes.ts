/** Lists changes to a domain's DNS records, either all or those that preceded an incident. */
import { isoTime } from '../../../common/durations.ts'
import { DomainChange, IncidentRecordChanges } from '../../contract/domains/domains.ts'
import { ById, ListQuery, listOf } from '../../contract/schemas.ts'
import { changeBefore } from '../../core/domains/change-text.ts'
import { found } from '../../manage/errors.ts'
import { type ChangeRow, changesBeforeIncident, listChanges } from '../../store/domains/changes.ts'
import { findDomain } from '../../store/domains/domains.ts'
import { findIncident } from '../../store/incidents/incidents.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { pageOf, pagingOf } from '../cursor.ts'

const showChange = ({ last_seen_ms, noticed_ms, ...change }: ChangeRow) => ({
  ...change,
  last_seen_at: isoTime(last_seen_ms),
  noticed_at: isoTime(noticed_ms),
})

export function registerDomainChanges(app: ApiServer, context: ApiContext): void {
  const config = { needs: 'read' } as const
  const ofDomain = {
    tags: ['domains'],
    operationId: 'listDomainChanges',
    summary: "List the changes of a domain's records",
    description: 'A different order or TTL is no change.',
    params: ById,
    querystring: ListQuery,
    response: { 200: listOf(DomainChange) },
  }
  app.get('/domains/:id/changes', { config, schema: ofDomain }, ({ identity, params, query }) =>
    read(context, identity.customer_id, async (sql) => {
      const { id } = found(await findDomain(sql, identity.customer_id, params.id), 'domain')
      const paging = pagingOf(query)
      return pageOf(await listChanges(sql, id, paging), paging.limit, showChange)
    }),
  )

  const ofIncident = {
    tags: ['incidents'],
    operationId: 'listIncidentRecordChanges',
    summary: 'List the record changes before an incident',
    description: "Changes in the monitor's domain during the day before it began.",
    params: ById,
    response: { 200: IncidentRecordChanges },
  }
  app.get('/incidents/:id/domain-changes', { config, schema: ofIncident }, ({ identity, params }) =>
    read(context, identity.customer_id, async (sql) => {
      const { id, since_at } = found(await findIncident(sql, identity.customer_id, params.id), 'incident')
      const changes = await changesBeforeIncident(sql, id)
      return {
        data: changes.map((change) => ({ ...showChange(change), text: changeBefore(change, since_at) })),
      }
    }),
  )
}
