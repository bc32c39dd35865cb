import { Type } from 'typebox'
import { MaintenanceWindow, NewWindow, WindowChange } from '../../contract/monitors/maintenance-windows.ts'
import { field, MonitorId, OwnedListQuery, query } from '../../contract/schemas.ts'
import { changeWindow, createWindow, removeWindow } from '../../manage/monitors/maintenance-windows.ts'
import { findMaintenanceWindow, listMaintenanceWindows } from '../../store/monitors/maintenance.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { resourceRoutes } from '../resource.ts'
import { showMaintenanceWindow } from './maintenance-view.ts'

const WindowQuery = query({
  ...OwnedListQuery.properties,
  monitor_id: Type.Optional(field(MonitorId, 'Only the windows that apply to this monitor')),
})

export function registerMaintenanceWindows(app: ApiServer, context: ApiContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'maintenance-windows',
    name: 'maintenance window',
    Shown: MaintenanceWindow,
    stored: { table: 'maintenance_windows', find: findMaintenanceWindow },
    view: () => showMaintenanceWindow,
  })
  routes.list(
    { summary: 'List maintenance windows', querystring: WindowQuery },
    (sql, whose, paging, asked) => listMaintenanceWindows(sql, whose, asked.monitor_id, paging),
  )
  routes.show({ summary: 'Show a maintenance window' }, findMaintenanceWindow)
  const description =
    'Tests continue, but nobody is alerted: once from `starts_at` to `ends_at`, or `weekly`. It applies ' +
    'from now on, and does not turn a past outage into maintenance.'
  routes.create({ summary: 'Create a maintenance window', description, body: NewWindow }, createWindow)
  const pastStays = 'Maintenance in the past is not affected.'
  routes.change(
    {
      summary: 'Change a maintenance window',
      description: `\`weekly\` replaces the whole schedule. ${pastStays}`,
      body: WindowChange,
    },
    changeWindow,
  )
  routes.remove(
    { summary: 'End a maintenance window', description: `It ends now. ${pastStays}` },
    removeWindow,
  )
}
