import { Type } from 'typebox'
import { field, Id, LevelName, Mode, oneOf, partial, query, Seconds, Time } from './schemas.ts'

const settings = {
  name: field(LevelName, 'The name by which customers refer to it'),
  vantages: Type.Integer({
    minimum: 1,
    maximum: 50,
    examples: [3],
    description: 'How many vantages a monitor may have, and has if it does not say otherwise',
  }),
  quorum: Type.Integer({
    minimum: 1,
    maximum: 50,
    examples: [2],
    description: 'How many of them must agree that mail is down, if the monitor does not say otherwise',
  }),
  period_min_s: field(Seconds(1, 86_400, 300), 'The shortest `period_s` that a monitor may have, in seconds'),
  mode: field(Mode, 'The fastest `mode` that a monitor may have. The slower ones are granted too'),
  channels: Type.Array(oneOf('sms'), {
    maxItems: 5,
    uniqueItems: true,
    description: 'How contacts may be paged',
    examples: [['sms']],
  }),
  sms_per_day: Type.Integer({
    minimum: 0,
    maximum: 100_000,
    examples: [100],
    description: 'How many SMS are agreed for 24 hours. Pages beyond go out all the same; test SMS do not',
  }),
  monitors_max: Type.Union([Type.Integer({ minimum: 0, maximum: 10_000_000, examples: [25] }), Type.Null()], {
    description: 'How many monitors a customer may have, paused ones included; null or left out: unlimited',
  }),
}
export const NewServiceLevel = query({ ...settings, monitors_max: Type.Optional(settings.monitors_max) })
export const ServiceLevelChange = partial(settings)
export const ShownServiceLevel = Type.Object({
  id: field(Id, 'The id of the service level', '01a0f678-65da-7d20-928b-2f330c5c7fd0'),
  ...settings,
  created_at: field(Time, 'When it was created', '2026-10-01T07:58:00.666Z'),
})
