import { Type } from 'typebox'
import { paidChannels } from '../../core/notifications/channels.ts'
import { Preset } from '../monitors/monitor-settings.ts'
import { nameSchemas } from '../names.ts'
import {
  Etag,
  field,
  Id,
  LevelName,
  Mode,
  oneOf,
  partial,
  query,
  Seconds,
  TeamPolicyId,
  Time,
} from '../schemas.ts'
import { readPercent } from '../typed-numbers.ts'

const Percent = Type.Refine(
  Type.Number({
    exclusiveMinimum: 0,
    maximum: 100,
    expects: 'a percentage up to 100 with at most two decimals',
    examples: [99.5],
    read: readPercent,
  }),
  (percent) => Number(percent.toFixed(2)) === percent,
)

const settings = {
  name: field(LevelName, 'The name of the service level, used to assign it to customers'),
  vantages: Type.Integer({
    minimum: 1,
    maximum: 50,
    examples: [3],
    description:
      'The maximum number of locations per monitor. A monitor uses that many if there are enough probes, ' +
      'unless the quorum is 1',
  }),
  quorum: Type.Integer({
    minimum: 1,
    maximum: 50,
    examples: [2],
    description:
      'How many locations must see a failure before a monitor is down, if it has that many. With 1, ' +
      'monitors use one location',
  }),
  period_min_s: field(Seconds(1, 86_400, 300), 'The shortest interval a monitor may use, in seconds'),
  mode: field(Mode, 'The fastest mode that a monitor may use. Slower modes are also allowed'),
  preset: Type.Union([Preset, Type.Null()], {
    description: 'The speed of monitors that have none of their own; null or left out for `classic`',
  }),
  channels: Type.Array(oneOf(...paidChannels), {
    maxItems: 5,
    uniqueItems: true,
    description: 'The paid channels that contacts may use. All other channels are always allowed',
    examples: [['sms']],
  }),
  sms_per_day: Type.Integer({
    minimum: 0,
    maximum: 100_000,
    examples: [100],
    description: 'The SMS allowance per 24 hours. Above it, alerts are still sent but test SMS are not',
  }),
  monitors_max: Type.Union([Type.Integer({ minimum: 0, maximum: 10_000_000, examples: [25] }), Type.Null()], {
    description:
      'The maximum number of monitors per customer, including paused ones; null or left out for no limit',
  }),
  uptime_target_percent: Type.Union([Percent, Type.Null()], {
    description: 'The uptime that reports compare with, in percent; null or left out for no target',
  }),
  team_policy_id: TeamPolicyId(
    "The policy of the operator's team for the monitors of these customers; null for none. Left " +
      'out in a new level, it is none, or that of most levels once you have said yes to team alerts',
  ),
}
export const NewServiceLevel = query({
  ...settings,
  preset: Type.Optional(settings.preset),
  monitors_max: Type.Optional(settings.monitors_max),
  uptime_target_percent: Type.Optional(settings.uptime_target_percent),
  team_policy_id: Type.Optional(settings.team_policy_id),
})
const presetFigures = (description: string, example: [number, number, number]) =>
  Type.Object(
    {
      period_s: field(Type.Integer(), 'The interval, where no sending limit lengthens it', example[0]),
      detection_bound_s: field(Type.Number(), 'The maximum time to alert', example[1]),
      messages_per_day: field(Type.Integer(), 'The scheduled test messages per day', example[2]),
    },
    { description },
  )
export const LevelPresets = Type.Object({
  quick: presetFigures('With Quick, where replies normally take under 15 s', [900, 540, 288]),
  classic: presetFigures('With Classic', [1200, 1660, 216]),
})
export const ServiceLevelChange = partial(settings)
export const ShownServiceLevel = Type.Object({
  id: field(Id, 'The id of the service level', '01a0f678-65da-7d20-928b-2f330c5c7fd0'),
  ...settings,
  created_at: field(Time, 'When it was created', '2026-10-01T07:58:00.666Z'),
  etag: Etag,
})

nameSchemas({
  ServiceLevel: ShownServiceLevel,
  NewServiceLevel,
  ServiceLevelChange,
  ServiceLevelPresets: LevelPresets,
})
