import { Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import { CertificateChanges, Incident, IncidentEvent } from '../../contract/incidents/incidents.ts'
import {
  ById,
  DomainName,
  field,
  ListQuery,
  listOf,
  MonitorId,
  Name,
  OwnedListQuery,
  oneOf,
  query,
  Search,
  Time,
  Truth,
} from '../../contract/schemas.ts'
import { signatureOf } from '../../core/access/signature.ts'
import { certificateChanges } from '../../core/incidents/certificate-changes.ts'
import { endIncidentByHand } from '../../flow/incidents/incident.ts'
import { audit, type Tx } from '../../manage/actor.ts'
import { found } from '../../manage/errors.ts'
import { readTime } from '../../manage/read-time.ts'
import type { Sql } from '../../store/db/connection.ts'
import { only, type Whose } from '../../store/db/listing.ts'
import { certificateMonitorsMax, listCertificateSightings } from '../../store/incidents/certificates.ts'
import {
  findIncident,
  listIncidentEvents,
  listIncidents,
  type ReadIncident,
} from '../../store/incidents/incidents.ts'
import type { Identity } from '../access/auth.ts'
import { change } from '../change.ts'
import { type ApiContext, type ApiServer, read, showList } from '../context.ts'
import { limitOf, pageOf, readIdCursor } from '../cursor.ts'
import { domainFilter } from '../monitors/monitor-lists.ts'
import { registerAccount } from './account.ts'
import { acknowledgeAs } from './acknowledge.ts'
import { showIncidents } from './incident-view.ts'

const IncidentQuery = query({
  ...OwnedListQuery.properties,
  monitor_id: Type.Optional(field(MonitorId, 'Filter by monitor')),
  domain: Type.Optional(DomainName('Only incidents of the monitors of this domain')),
  open: Type.Optional(field(Truth, 'true: only open incidents; false: only those that have ended')),
  acknowledged: Type.Optional(
    field(
      Truth,
      "true: only acknowledged incidents; false: only the others. For an operator, the team's " +
        'acknowledgement counts where a team policy runs',
    ),
  ),
  kind: Type.Optional(field(oneOf('down', 'unconfirmed'), 'Filter by kind')),
  server: Type.Optional(field(Name, 'Filter by `server`', '192.0.2.25')),
  from: Type.Optional(field(Time, 'Exclude incidents that ended before this time')),
  to: Type.Optional(field(Time, 'Exclude incidents that began at or after this time')),
  search: Type.Optional(
    Search("Show those with all of these words as their code, or in their monitor's name or target"),
  ),
})
const schema = { tags: ['incidents'] }

export function registerIncidents(app: ApiServer, context: ApiContext): void {
  addReads(app, context)
  addChanges(app, context)
  registerAccount(app, context)
}

function addReads(app: ApiServer, context: ApiContext): void {
  app.get(
    '/incidents',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        operationId: 'listIncidents',
        summary: 'List incidents',
        querystring: IncidentQuery,
        response: { 200: listOf(Incident) },
      },
    },
    async (request) => {
      const [from_ms, to_ms] = (['from', 'to'] as const).map((name) => {
        const time = request.query[name]
        return time === undefined ? undefined : readTime(name, time)
      })
      const filter = {
        ...request.query,
        from_ms,
        to_ms,
        domain: domainFilter(request.query.domain),
        is_staff: request.identity.customer_id === null,
      }
      return showList(
        context,
        request,
        async (sql, whose, paging) =>
          showIncidents(sql, request.identity.customer_id, await listIncidents(sql, whose, filter, paging)),
        (incident) => incident,
      )
    },
  )

  app.get(
    '/incidents/:id',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        operationId: 'getIncident',
        summary: 'Show an incident',
        params: ById,
        response: { 200: Incident },
      },
    },
    async (request) => {
      const whose = request.identity.customer_id
      return read(context, whose, (sql) => shown(sql, whose, request.params.id))
    },
  )

  app.get(
    '/incidents/:id/certificate-changes',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        operationId: 'listIncidentCertificateChanges',
        summary: 'List the certificate changes before an incident',
        description:
          'During the day before it began, as seen by its monitor and others of its mail system, ' +
          `${certificateMonitorsMax} at most.`,
        params: ById,
        response: { 200: CertificateChanges },
      },
    },
    ({ identity: { customer_id: whose }, params }) =>
      read(context, whose, async (sql) => {
        const incident = await known(sql, whose, params.id)
        return { data: certificateChanges(await listCertificateSightings(sql, incident), incident.since_at) }
      }),
  )

  app.get(
    '/incidents/:id/events',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        operationId: 'listIncidentEvents',
        summary: 'List the events of an incident',
        description: 'Oldest first. Includes who was not alerted and why, and replies that arrived late.',
        params: ById,
        querystring: ListQuery,
        response: { 200: listOf(IncidentEvent) },
      },
    },
    async (request) => {
      const whose = request.identity.customer_id
      const { cursor } = request.query
      const limit = limitOf(request.query)
      const after = cursor === undefined ? undefined : readIdCursor(cursor)
      const rows = await read(context, whose, async (sql) =>
        listIncidentEvents(sql, whose, await known(sql, whose, request.params.id), after, limit),
      )
      return pageOf(rows, limit, (row) => ({ ...row, at: isoTime(row.at) }))
    },
  )
}

function addChanges(app: ApiServer, context: ApiContext): void {
  type Act = (tx: Tx, incident: ReadIncident, identity: Identity) => Promise<unknown>
  const common = { ...schema, params: ById, body: query({}), response: { 200: Incident } }
  const add = (verb: string, summary: string, description: string, act: Act) =>
    app.post(
      `/incidents/:id/${verb}`,
      {
        config: { needs: 'write' },
        schema: { ...common, operationId: `${verb}Incident`, summary, description },
      },
      async (request, reply) =>
        change(context, { request, reply }, async (tx) => {
          const { identity } = request
          const incident = await known(tx.sql, identity.customer_id, request.params.id)
          await act(tx, incident, identity)
          await audit(tx, identity, `incident.${verb}`, incident)
          return shown(tx.sql, identity.customer_id, incident.id)
        }),
    )
  add(
    'acknowledge',
    'Acknowledge an incident',
    'Stops the escalation and cancels alerts that no gateway has accepted yet. Safe to repeat. ' +
      "Where a policy of the operator's team runs too, an operator's key stops only that, and a " +
      "customer's key only the customer's.",
    acknowledgeAs,
  )
  add(
    'resolve',
    'Close an incident without a recovery',
    'The next failed test may open a new one. Safe to repeat.',
    (tx, incident, identity) => endIncidentByHand(tx, incident, 'resolved_by_hand', signatureOf(identity)),
  )
}

const known = async (sql: Sql, whose: Whose, id: string): Promise<ReadIncident> =>
  found(await findIncident(sql, whose, id), 'incident')

const shown = async (sql: Sql, whose: Whose, id: string) =>
  only(await showIncidents(sql, whose, [await known(sql, whose, id)]))
