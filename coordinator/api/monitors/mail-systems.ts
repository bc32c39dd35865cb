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
import { listMailSystems, monitorsOfSystems } from '../../store/monitors/mail-systems.ts'
import type { ApiServer, RouteContext } from '../context.ts'
import { resourceRoutes } from '../resource.ts'
import { showMonitor } from './monitor-view.ts'

const pageMonitorsMax = 5000

/** How many of the systems fit on one page. The first always does. */
function fitting(
  systems: readonly { id: string }[],
  monitors: readonly { mail_system_id: string }[],
): number {
  const bySystem = Map.groupBy(monitors, (monitor) => monitor.mail_system_id)
  let total = 0
  const over = systems.findIndex(({ id }) => {
    total += bySystem.get(id)?.length ?? 0
    return total > pageMonitorsMax
  })
  return over === -1 ? systems.length : Math.max(1, over)
}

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
  const listed = `A page ends before \`limit\` if it would hold more than ${pageMonitorsMax} monitors.`
  routes.list(
    { summary: 'List mail systems with their monitors', description: listed, heavy: true },
    async (sql, whose, paging) => {
      const systems = await listMailSystems(sql, whose, paging)
      paging.limit = fitting(systems.slice(0, paging.limit), await monitorsOfSystems(sql, systems))
      const shown = await withMonitors(sql, whose, systems.slice(0, paging.limit))
      // The row after the last only shows that the list goes on.
      return [...shown, ...systems.slice(paging.limit).map((system) => ({ ...system, monitors: [] }))]
    },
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
