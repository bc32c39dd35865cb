import { type Static, Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { at, field, Int, orNull, query, Time, Truth } from '../schemas.ts'

export const queueStepS = 300
export const queueHoursMax = 7 * 24

export const QueueHistoryQuery = query({
  hours: Type.Optional(
    Type.Integer({ minimum: 1, maximum: queueHoursMax, default: 24, description: 'How far to go back' }),
  ),
})

const Step = Type.Object({
  from: field(Time, 'When the step starts', at('15:10:00.000')),
  messages: field(Int, 'All messages in the queue', 318),
  deferred: field(Int, 'Those that wait for another attempt', 312),
  held: field(Int, 'Those that are held or frozen', 0),
  oldest_s: field(orNull(Int), 'The age of the oldest message; null if there was none', 2400),
  is_partial: field(Truth, 'True if the queue was too large to list, so the figures are lower bounds', false),
})

export const QueueHistory = Type.Object({
  from: field(Time, 'The start of the period', '2026-11-22T15:12:09.004Z'),
  to: field(Time, 'The end of the period', at('15:12:09.004')),
  step_s: field(Int, 'The length of a step', queueStepS),
  steps: Type.Array(Step, {
    description: 'The highest figures of each step, oldest first. Steps without a report are missing',
  }),
})
export type QueueHistory = Static<typeof QueueHistory>

nameSchemas({ QueueHistoryStep: Step, QueueHistory })
