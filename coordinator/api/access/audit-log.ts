import { Type } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import {
  CustomerId,
  Detail,
  field,
  Id,
  listOf,
  OwnedListQuery,
  orNull,
  Text,
  Time,
} from '../../contract/schemas.ts'
import { listAudit } from '../../store/access/audit-log.ts'
import { type ApiContext, type ApiServer, showList } from '../context.ts'
import { at } from '../views.ts'

const AuditLine = Type.Object({
  id: field(Id, 'The id of the line', '01a20920-027c-72fb-8b00-88539d2c67ed'),
  at: field(Time, 'When it was done', at('15:57:02.460')),
  customer_id: field(orNull(CustomerId), 'Whose thing was changed; null: it belongs to the installation'),
  actor: field(Text, 'Who did it: the name of an API key, or a contact by SMS', 'contact Ann Lee by SMS'),
  api_key_id: field(orNull(Id), 'With which key; null: with none, or it is not known', null),
  action: field(Text, 'What was done', 'incident.acknowledge'),
  object: field(Text, 'To what, with its id', 'incident 01a2091d-8c3a-7739-b734-d7c1c7fde805'),
  object_name: field(orNull(Text), 'Its name or code; null: it has none, or is gone', 'K7QX'),
  detail: field(Detail, 'What was asked for, without secrets', {}),
})

export function registerAuditLog(app: ApiServer, context: ApiContext): void {
  app.get(
    '/audit-log',
    {
      config: { needs: 'write' },
      schema: {
        tags: ['audit-log'],
        summary: 'List who changed what',
        querystring: OwnedListQuery,
        response: { 200: listOf(AuditLine) },
      },
    },
    async (request) => showList(context, request, listAudit, (row) => ({ ...row, at: isoTime(row.at) })),
  )
}
