/** Rolls out newly added locations to existing monitors. */
import { Type } from 'typebox'
import { monitorSettings } from '../monitors/monitor-settings.ts'
import { nameSchemas } from '../names.ts'
import {
  CustomerId,
  field,
  Int,
  MonitorId,
  OwnerFilter,
  orNull,
  ProbeId,
  pagingQuery,
  query,
  Text,
} from '../schemas.ts'

/** Limited because each monitor is looked up for every probe, and a change locks all of them. */
export const rolloutMonitorsMax = 200

export const RolloutQuery = query({ customer_id: OwnerFilter, cursor: pagingQuery.cursor })

const Location = Type.Object({
  probe_id: ProbeId,
  probe_name: field(Text, 'The name of the probe', 'Virginia'),
  last_outcome: field(orNull(Text), 'The outcome of its latest test of the monitor; null if none', 'timeout'),
})

const Step = Type.Object({
  id: MonitorId,
  customer_id: CustomerId,
  name: monitorSettings.name,
  kind: monitorSettings.kind,
  address: field(orNull(Text), 'The address of its responder; null if it has none', 'scout@acme.example'),
  missing_domains: Type.Array(Text, {
    description: 'The return domains that its responder is not known to answer',
    examples: [['us.probe.example']],
  }),
  waiting_for: Type.Array(Location, { description: 'The locations from which a test has yet to pass' }),
  vantages: field(
    orNull(Int),
    'The locations it would get with a quorum of two; null if it is not ready',
    null,
  ),
})

export const Rollout = Type.Object({
  return_domains: Type.Array(Text, {
    description: 'The value of `return_domains` that every responder should have',
    examples: [['eu.probe.example', 'us.probe.example']],
  }),
  data: Type.Array(Step, {
    description: `Those of the next ${rolloutMonitorsMax} monitors for which there is something to do`,
  }),
  next_cursor: field(orNull(Text), 'Pass it as `cursor` for further monitors, even if `data` is empty', null),
})

export const RolloutRequest = query({
  monitor_ids: Type.Array(MonitorId, {
    minItems: 1,
    maxItems: rolloutMonitorsMax,
    description: 'Monitors from `GET /v1/rollout`. Those to which the step does not apply are skipped',
  }),
})

export const RolloutDone = Type.Object({
  monitor_ids: Type.Array(MonitorId, { description: 'The monitors that were not skipped' }),
})

nameSchemas({ Rollout, RolloutLocation: Location, RolloutStep: Step, RolloutRequest, RolloutDone })
