import { isoTime } from '../../../common/durations.ts'
import { AuditLine } from '../../contract/access/audit-log.ts'
import { listOf, OwnedListQuery } from '../../contract/schemas.ts'
import { staffLabel } from '../../core/access/signature.ts'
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
    async (request) =>
      showList(context, request, listAudit, ({ is_by_staff, ...row }) => ({
        ...row,
        ...(is_by_staff && request.identity.customer_id !== null && { actor: staffLabel, api_key_id: null }),
        at: isoTime(row.at),
      })),
  )
}
