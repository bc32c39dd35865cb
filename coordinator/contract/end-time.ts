/** The fields with which a request says when something that starts now will end. */
import { Type } from 'typebox'
import { secondMs } from '../../common/durations.ts'
import { field, Seconds, Time } from './schemas.ts'

export type EndTime = { duration_s?: number; ends_at?: string }

export const endTimeFields = (msMax: number) => ({
  duration_s: Type.Optional(
    field(Seconds(60, msMax / secondMs, 1800), 'How long it lasts from now, in seconds or like `30m`'),
  ),
  ends_at: Type.Optional(field(Time, 'When it ends, instead of `duration_s`', '2026-11-29T03:00:00.000Z')),
})
