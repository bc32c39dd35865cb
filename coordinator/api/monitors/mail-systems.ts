import { MailSystem, NewSystem, SystemName } from '../../contract/mail-systems.ts'
import { partial } from '../../contract/schemas.ts'
import {
  changeMailSystem,
  createMailSystem,
  readMailSystem,
  removeMailSystem,
  type SystemWithMonitors,
  withMonitors,
} from '../../manage/mail-systems.ts'
import { listMailSystems } from '../../store/monitors/mail-systems.ts'
import type { ApiServer, RouteContext } from '../context.ts'
import { resourceRoutes } from '../resource.ts'
import { showMonitor } from './monitor-view.ts'

export function registerMailSystems(app: ApiServer, context: RouteContext): void {
  const routes = resourceRoutes(app, context, {
    ...{ path: 'mail-systems', name: 'mail system', Shown: MailSystem },
    async view() {
      const backing = await context.backing()
      return ({ monitors, ...system }: SystemWithMonitors) => ({
        ...system,
        monitors: monitors.map((row) => showMonitor(row, backing)),
      })
    },
  })
  routes.list({ summary: 'List mail systems with their monitors', heavy: true }, async (sql, whose, paging) =>
    withMonitors(sql, whose, await listMailSystems(sql, whose, paging)),
  )
  routes.show({ summary: 'Show a mail system with its monitors' }, readMailSystem)
  const created =
    'Either all monitors are created, or none. A setting given next to `monitors` applies to every monitor ' +
    'that does not set its own.'
  routes.create(
    { summary: 'Create a mail system with its monitors', description: created, body: NewSystem },
    createMailSystem,
  )
  const body = partial({ name: SystemName })
  routes.change(
    { summary: 'Rename a mail system', description: 'Its monitors keep their own names.', body },
    changeMailSystem,
  )
  const removed =
    'Its monitors are kept and tested as before, but alert separately. Delete them first to remove them.'
  routes.remove({ summary: 'Delete a mail system', description: removed }, removeMailSystem)
}
