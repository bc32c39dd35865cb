/** What settings would mean, before anybody saves them. */

import { monitorSettings } from '../../contract/monitor-settings.ts'
import { Preview } from '../../contract/monitors.ts'
import { NewOwner, partial, query } from '../../contract/schemas.ts'
import { contractS, reachOf } from '../../core/promise/promise.ts'
import { customerOf } from '../../manage/actor.ts'
import { levelOf } from '../../manage/known-customer.ts'
import { beyondLevel, completeTiming, modesGranted, timingFaults } from '../../manage/monitor-rules.ts'
import { stepsOfPolicies } from '../../store/monitors/promises.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'

const { name: _, target: __, accept_echo: ___, mail_system_id: ____, ...timing } = monitorSettings
const PreviewQuery = query({ customer_id: NewOwner, ...partial(timing).properties })
export function registerMonitorPreview(app: ApiServer, context: ApiContext): void {
  const schema = {
    tags: ['monitors'],
    summary: 'Preview the maximum time to alert for monitor settings',
    description: 'Nothing is saved. Omitted settings use their defaults.',
    querystring: PreviewQuery,
    response: { 200: Preview },
  }
  app.get('/monitors/preview', { config: { needs: 'read' }, schema }, async (request) => {
    const customer_id = customerOf(request.identity, request.query.customer_id)
    return read(context, customer_id, async (sql) => {
      const level = await levelOf(sql, customer_id)
      const monitor = completeTiming({ kind: 'roundtrip', ...request.query }, level)
      const errors = [...timingFaults(monitor), ...beyondLevel(monitor, level)]
      const [steps = null] = (await stepsOfPolicies(sql, [{ ...monitor, customer_id }])).values()
      return {
        detection_bound_s: errors.length > 0 ? null : contractS(monitor, reachOf(steps)),
        errors,
        service_level: level.name,
        period_min_s: level.period_min_s,
        vantages_max: level.vantages,
        modes: modesGranted(level),
      }
    })
  })
}
