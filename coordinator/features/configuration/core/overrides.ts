/** Only current and future schedule overrides are configuration. Those that have ended are history. */
import { isoTime } from '../../../../common/durations.ts'

type Override = { starts_at: string; ends_at: string }

const inUtc = (time: string): string => (Number.isNaN(Date.parse(time)) ? time : isoTime(Date.parse(time)))

/** An invalid time is kept, so that saving the schedule reports it. */
export const currentOverrides = (overrides: unknown, nowMs: number): Override[] =>
  (overrides as Override[])
    .filter(({ ends_at }) => !(Date.parse(ends_at) <= nowMs))
    .map((override) => ({
      ...override,
      starts_at: inUtc(override.starts_at),
      ends_at: inUtc(override.ends_at),
    }))
