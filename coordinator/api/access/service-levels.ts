import type { Static } from 'typebox'
import { isoTime } from '../../../common/durations.ts'
import {
  LevelPresets,
  NewServiceLevel,
  ServiceLevelChange,
  ShownServiceLevel,
} from '../../contract/access/service-levels.ts'
import { ById, ListQuery } from '../../contract/schemas.ts'
import { areRelayed, countLocations, newMonitor } from '../../core/monitors/settings/locations.ts'
import { presetFigures } from '../../core/monitors/time-to-alert/preset-figures.ts'
import { changeServiceLevel, removeServiceLevel } from '../../manage/access/service-levels.ts'
import { createLevelWithTeam } from '../../manage/access/team-alerts.ts'
import { found } from '../../manage/errors.ts'
import {
  findLevelOfCustomer,
  findServiceLevel,
  listServiceLevels,
  type ServiceLevelRow,
} from '../../store/access/service-levels.ts'
import { readKnownProbes } from '../../store/monitors/derivation.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { withEtag } from '../etag.ts'
import { resourceRoutes } from '../resource.ts'
import { registerTeamAlerts } from './team-alerts.ts'

const show = (row: ServiceLevelRow): Static<typeof ShownServiceLevel> =>
  withEtag(ServiceLevelChange, {
    ...row,
    channels: row.channels as 'sms'[],
    created_at: isoTime(row.created_at),
  })

export function registerServiceLevels(app: ApiServer, context: ApiContext): void {
  const routes = resourceRoutes(app, context, {
    path: 'service-levels',
    name: 'service level',
    Shown: ShownServiceLevel,
    stored: { table: 'service_levels', find: (sql, _, id) => findServiceLevel(sql, id) },
    ofOperator: true,
    view: () => show,
  })
  routes.list(
    {
      summary: 'List service levels',
      description: "A customer's key sees only that customer's level.",
      querystring: ListQuery,
    },
    async (sql, whose, paging) => {
      const level = whose === null ? undefined : await findLevelOfCustomer(sql, whose)
      return whose !== null && level === undefined ? [] : listServiceLevels(sql, paging, level?.id)
    },
  )
  routes.show({ summary: 'Show a service level', needs: 'operator' }, (sql, _, id) =>
    findServiceLevel(sql, id),
  )
  const presets = {
    tags: ['service-levels'],
    operationId: 'getServiceLevelPresets',
    summary: 'Show the figures of Quick and Classic at a service level',
    params: ById,
    response: { 200: LevelPresets },
  }
  app.get(
    '/service-levels/:id/presets',
    { config: { needs: 'operator' }, schema: presets },
    async ({ params }) => {
      const level = found(
        await read(context, null, (sql) => findServiceLevel(sql, params.id)),
        'service level',
      )
      const test = { kind: 'roundtrip', target: { address: '' } } as const
      const probes = await read(context, null, readKnownProbes)
      const { locations, counted_probes } = countLocations({ ...test, ...newMonitor }, probes)
      const relayed = areRelayed(
        test,
        probes.filter(({ probe_id }) => counted_probes.includes(probe_id)),
      )
      return {
        quick: presetFigures(level, 'quick', locations, relayed),
        classic: presetFigures(level, 'classic', locations, relayed),
      }
    },
  )
  routes.create({ summary: 'Create a service level', body: NewServiceLevel }, createLevelWithTeam)
  const description =
    'Monitors follow in the background, and contacts when they are next changed. A customer who is ' +
    'over a lowered quota keeps their monitors, but cannot add any.'
  routes.change(
    { summary: 'Change a service level', description, body: ServiceLevelChange },
    changeServiceLevel,
  )
  routes.remove(
    { summary: 'Delete a service level', description: 'Rejected while customers have it.' },
    removeServiceLevel,
  )
  registerTeamAlerts(app, context)
}
