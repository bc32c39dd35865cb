/** The monitors that a location has yet to join. */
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

export const rolloutMonitorsMax = 200

export const RolloutQuery = query({ customer_id: OwnerFilter, cursor: pagingQuery.cursor })

const Location = Type.Object({
  probe_id: ProbeId,
  probe_name: field(Text, 'The name of the probe', 'Virginia'),
  last_outcome: field(orNull(Text), 'The outcome of its latest test of the monitor; null if none', 'timeout'),
  text: field(Text, 'Why it has not joined', 'Test messages from there do not arrive.'),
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
  vantages: field(orNull(Int), 'Always null, because the quorum rises by itself', null),
})

export const Rollout = Type.Object({
  return_domains: Type.Array(Text, {
    description: 'The value of `return_domains` that every responder should have',
    examples: [['eu.probe.example', 'us.probe.example']],
  }),
  data: Type.Array(Step, {
    description: `Up to ${rolloutMonitorsMax} monitors`,
  }),
  next_cursor: field(orNull(Text), 'Pass it as `cursor` for further monitors', null),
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
