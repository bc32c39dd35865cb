import { isoTime } from '../../../common/durations.ts'
import {
  NewServerWindow,
  ServerWindow,
  ServerWindowExtension,
  ServerWindowsQuery,
} from '../../contract/monitors/server-windows.ts'
import { query } from '../../contract/schemas.ts'
import { type Labels, readLabelFilter } from '../../core/access/labels.ts'
import type { Selector } from '../../core/monitors/server-windows.ts'
import { addressesOf } from '../../flow/monitors/server-addresses.ts'
import { isOpen } from '../../flow/monitors/server-windows.ts'
import {
  endServerWindow,
  extendServerWindow,
  openServerWindow,
} from '../../manage/monitors/server-windows.ts'
import { canonicalHost } from '../../manage/monitors/target-identity.ts'
import {
  findServerWindow,
  listServerWindows,
  type ServerWindowRow,
} from '../../store/monitors/server-windows.ts'
import { change } from '../change.ts'
import type { ApiServer, RouteContext } from '../context.ts'
import { resourceRoutes } from '../resource.ts'

function showServerWindow(row: ServerWindowRow): ServerWindow {
  const { now_ms: _, ...shown } = row
  return { ...shown, starts_at: isoTime(row.starts_at), ends_at: isoTime(row.ends_at), active: isOpen(row) }
}

const selectorOf = (labels: Labels = {}, server?: string): Selector => ({
  labels,
  server: server === undefined ? null : canonicalHost(server),
})

export function registerServerWindows(app: ApiServer, context: RouteContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'server-windows',
    name: 'server window',
    Shown: ServerWindow,
    ofOperator: true,
    view: () => showServerWindow,
  })
  routes.list(
    { summary: 'List server windows', needs: 'operator', querystring: ServerWindowsQuery },
    (sql, _, paging, { active, label, server }) => {
      const labels = label === undefined ? undefined : readLabelFilter(label)
      const selector = (labels ?? server) === undefined ? undefined : selectorOf(labels, server)
      return listServerWindows(sql, { active, selector }, paging)
    },
  )
  routes.show({ summary: 'Show a server window', needs: 'operator' }, (sql, _, id) =>
    findServerWindow(sql, id),
  )
  routes.route<NewServerWindow>(
    'POST',
    '',
    {
      operationId: 'openServerWindow',
      summary: 'Open maintenance across customers',
      description:
        'It starts now, and follows monitors that are added or relabeled. It is refused if no monitor ' +
        'matches. If a window with the same labels and server is open, that one is returned with 200, and ' +
        'lasts at least as long as requested.',
      heavy: true,
      body: NewServerWindow,
      response: { 200: ServerWindow, 201: ServerWindow },
    },
    async (request, reply) => {
      const { body, identity } = request
      const selector = selectorOf(body.labels, body.server)
      const addresses =
        selector.server === null ? [] : await addressesOf(selector.server, context.setup.dnsServers)
      return change(context, { request, reply }, async (tx) => {
        const { row, isNew } = await openServerWindow(tx, identity, { ...body, ...selector, addresses })
        reply.code(isNew ? 201 : 200)
        return showServerWindow(row)
      })
    },
  )
  routes.change(
    {
      verb: 'extend',
      summary: 'Change the end of a server window',
      description: 'The new end may also be earlier than the old one.',
      heavy: true,
      body: ServerWindowExtension,
    },
    extendServerWindow,
  )
  routes.change(
    {
      verb: 'end',
      summary: 'End a server window now',
      description: 'Monitors that another window covers stay in maintenance.',
      heavy: true,
      body: query({}),
    },
    endServerWindow,
  )
}
