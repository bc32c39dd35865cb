import { isoTime } from '../../../common/durations.ts'
import { AuditLine } from '../../contract/access/audit-log.ts'
import { listOf, OwnedListQuery } from '../../contract/schemas.ts'
import { listAudit } from '../../store/access/audit-log.ts'
import { type ApiServer, type RouteContext, showList } from '../context.ts'

export function registerAuditLog(app: ApiServer, context: RouteContext): void {
  app.get(
    '/audit-log',
    {
      config: { needs: 'write', heavy: true },
      schema: {
        tags: ['audit-log'],
        operationId: 'listAuditLogEntries',
        summary: 'List audit log entries',
        querystring: OwnedListQuery,
        response: { 200: listOf(AuditLine) },
      },
    },
    async (request) => showList(context, request, listAudit, (row) => ({ ...row, at: isoTime(row.at) })),
  )
}
