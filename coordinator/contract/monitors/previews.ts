/** What settings would do before they are saved: those of one monitor, and a change of several. */
import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import {
  field,
  Int,
  LevelName,
  Mode,
  MonitorId,
  Num,
  orNull,
  ProblemSchema,
  partial,
  query,
  Text,
} from '../schemas.ts'
import { monitorSettings, Preset, wishChange } from './monitor-settings.ts'
import { MessagesPerDay, SettingWarning } from './monitor-warnings.ts'
import { PresetChange, reset_timings, team_policy_id } from './monitors.ts'

const Sending = Type.Object({
  per_day: field(Int, 'Messages a day while tests pass', 18),
  per_month: field(Int, 'The same in 31 days', 558),
  incident_per_day: field(Int, 'Messages a day during an incident: the budget, or else an estimate', 50),
  incident_per_month: field(Int, 'The same in 31 days', 1550),
  vantages: field(Int, 'The number of locations that send them', 3),
  quota: field(
    orNull(Text),
    'The smallest plan of the service at `host`; null if unknown',
    "Mailgun's free plan allows 100 messages a day.",
  ),
  proposed_budget: field(Int, "A `daily_budget` for a small plan, beside the customer's other monitors", 50),
})

const { follow_up, period_s, open_period_s, timeout_s, slow_s } = monitorSettings
const { retest_wait_s, hard_confirm_s, mode, vantages, quorum } = monitorSettings
export const Preview = Type.Object({
  settings: Type.Object(
    {
      follow_up,
      period_s,
      open_period_s,
      timeout_s,
      slow_s,
      retest_wait_s,
      hard_confirm_s,
      mode,
      vantages,
      quorum,
    },
    {
      description: 'The settings that are derived unless they are set, as they would be saved',
    },
  ),
  detection_bound_s: field(orNull(Num), 'The maximum time to alert; null if there are `errors`', 1660),
  errors: field(ProblemSchema.properties.errors, 'Why these settings would be rejected', []),
  sending: Type.Union([Sending, Type.Null()], {
    description: 'What an outgoing monitor sends; null for other types',
  }),
  messages_per_day: MessagesPerDay,
  warnings: Type.Array(SettingWarning, {
    description: 'What to consider before saving',
    examples: [[]],
  }),
  service_level: LevelName,
  level_preset: field(
    Type.Union([Preset, Type.Null()]),
    'The default speed of the service level; null if it names none',
    null,
  ),
  period_min_s: field(Int, 'The shortest interval that the service level allows, in seconds', 300),
  vantages_max: field(Int, 'The maximum number of locations that the service level allows', 3),
  modes: Type.Array(Mode, { description: 'The modes that the service level allows' }),
})

const {
  name: _name,
  kind: _kind,
  target: _target,
  accept_echo: _echo,
  mail_system_id: _system,
  ...ofAlerts
} = monitorSettings
export const ChangeToPreview = query({
  monitor_ids: field(PresetChange.properties.monitor_ids, 'The monitors that would get the change'),
  ...partial({ ...ofAlerts, ...wishChange, reset_timings, team_policy_id }).properties,
})
const Figures = (description: string) =>
  Type.Object(
    {
      detection_bound_s: field(
        orNull(Num),
        'The maximum time to alert; null if the settings are invalid',
        540,
      ),
      alerts_anybody: field(
        Type.Boolean(),
        'Whether its policies have a destination that can be alerted',
        true,
      ),
      messages_per_day: MessagesPerDay,
    },
    { description },
  )
export const ChangePreview = Type.Object({
  data: Type.Array(
    Type.Object({
      id: MonitorId,
      name: monitorSettings.name,
      before: Figures('With the present settings'),
      after: Figures('With the change'),
    }),
    { description: 'In the order of `monitor_ids`' },
  ),
})

nameSchemas({
  MonitorChangeToPreview: ChangeToPreview,
  MonitorChangePreview: ChangePreview,
  MonitorPreview: Preview,
  SendingPreview: Sending,
})
