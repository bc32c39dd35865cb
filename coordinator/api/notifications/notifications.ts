import { Type } from 'typebox'
import { Notification } from '../../contract/notifications/notifications.ts'
import { ById, field, Id, IncidentId, listOf, OwnedListQuery, query, Truth } from '../../contract/schemas.ts'
import { found } from '../../manage/errors.ts'
import { findNotifications, listNotifications } from '../../store/notifications/notifications.ts'
import { rightsOf } from '../access/auth.ts'
import { type ApiContext, type ApiServer, read, showList } from '../context.ts'
import { showNotification } from '../views.ts'

const NotificationsQuery = query({
  ...OwnedListQuery.properties,
  incident_id: Type.Optional(field(IncidentId, 'Filter by incident')),
  finding_id: Type.Optional(
    field(Id, 'List the notifications about this warning. Without it, those about incidents are listed'),
  ),
  contact_id: Type.Optional(
    field(Id, "List what was sent to this contact's destinations, including warnings and drills"),
  ),
  all: Type.Optional(field(Truth, "Also list the notifications about customers' warnings and drills")),
})

export function registerNotifications(app: ApiServer, context: ApiContext): void {
  const schema = { tags: ['pages'] }

  app.get(
    '/pages',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        operationId: 'listNotifications',
        summary: 'List notifications',
        querystring: NotificationsQuery,
        response: { 200: listOf(Notification) },
      },
    },
    async (request) => {
      // Operators who filter by customer still see the notifications that were sent to the operator.
      const rights = rightsOf(request.identity)
      return showList(
        context,
        request,
        (sql, whose, paging) => listNotifications(sql, { whose, rights }, request.query, paging),
        showNotification,
      )
    },
  )

  app.get(
    '/pages/:id',
    {
      config: { needs: 'read' },
      schema: {
        ...schema,
        operationId: 'getNotification',
        summary: 'Show a notification',
        params: ById,
        response: { 200: Notification },
      },
    },
    async (request) => {
      const whose = request.identity.customer_id
      const [row] = await read(context, whose, (sql) => findNotifications(sql, whose, [request.params.id]))
      return showNotification(found(row, 'page'))
    },
  )
}
