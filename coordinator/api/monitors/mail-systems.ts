import { Type } from 'typebox'
import { MailSystem, NewSystem, SystemName } from '../../contract/monitors/mail-systems.ts'
import { nameSchemas } from '../../contract/names.ts'
import { field, Name, OwnedListQuery, partial, query } from '../../contract/schemas.ts'
import { smallSizes } from '../../flow/small-work.ts'
import {
  changeMailSystem,
  createMailSystem,
  readMailSystem,
  removeMailSystem,
  type SystemWithMonitors,
} from '../../manage/monitors/mail-systems.ts'
import { listMailSystems, monitorsOfSystems } from '../../store/monitors/mail-systems.ts'
import { findMonitors } from '../../store/monitors/monitor-rows.ts'
import type { ApiServer, RouteContext } from '../context.ts'
import { etagOf } from '../etag.ts'
import { resourceRoutes } from '../resource.ts'
import { showMonitor } from './monitor-view.ts'

const SystemQuery = query({
  ...OwnedListQuery.properties,
  name: Type.Optional(field(Name, 'Only those with exactly this name', 'acme.example')),
})

export const pageMonitorsMax = 5000

/** How many of the mail systems fit on one page, at least one. */
function fitting(idsPerSystem: readonly string[][]): number {
  let total = 0
  const over = idsPerSystem.findIndex((ids) => {
    total += ids.length
    return total > pageMonitorsMax
  })
  return over === -1 ? idsPerSystem.length : Math.max(1, over)
}

const bySystem = <Row extends { mail_system_id: string | null }>(monitors: readonly Row[]) =>
  Map.groupBy(monitors, (monitor) => monitor.mail_system_id)

export function registerMailSystems(app: ApiServer, context: RouteContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'mail-systems',
    name: 'mail system',
    Shown: MailSystem,
    stored: { table: 'mail_systems', find: readMailSystem },
    async view() {
      const installation = await context.backing()
      return ({ monitors, ...system }: SystemWithMonitors) => ({
        ...system,
        etag: etagOf(system.name),
        monitors: monitors.map((row) => showMonitor(row, installation)),
      })
    },
  })
  const listed = `A page ends before \`limit\` if it would hold more than ${pageMonitorsMax} monitors.`
  routes.list(
    {
      summary: 'List mail systems with their monitors',
      description: listed,
      heavy: true,
      smallUpTo: smallSizes.monitors,
      querystring: SystemQuery,
    },
    async (sql, whose, paging, { name }) => {
      const systems = await listMailSystems(sql, whose, paging, name)
      const members = bySystem(await monitorsOfSystems(sql, systems))
      const idsPerSystem = systems
        .slice(0, paging.limit)
        .map(({ id }) => members.get(id)?.map((one) => one.id) ?? [])
      paging.limit = fitting(idsPerSystem)
      // The remaining mail systems get no monitors, because they only signal that there is a next page.
      const monitors = bySystem(await findMonitors(sql, whose, idsPerSystem.slice(0, paging.limit).flat()))
      return systems.map((system) => ({ ...system, monitors: monitors.get(system.id) ?? [] }))
    },
  )
  routes.show({ summary: 'Show a mail system with its monitors' }, (sql, whose, id) =>
    readMailSystem(sql, whose, id),
  )
  const created =
    'Either all monitors are created, or none. A setting given next to `monitors` applies to every monitor ' +
    'that does not set its own.'
  routes.create(
    { summary: 'Create a mail system with its monitors', description: created, body: NewSystem },
    createMailSystem,
  )
  const body = partial({ name: SystemName })
  nameSchemas({ MailSystemChange: body })
  routes.change(
    { summary: 'Rename a mail system', description: 'Its monitors keep their own names.', body },
    changeMailSystem,
  )
  const removed =
    'Its monitors are kept and tested as before. They alert separately, unless they share a server. ' +
    'Delete them first to remove them.'
  routes.remove({ summary: 'Delete a mail system', description: removed }, removeMailSystem)
}
