/** The words of the dead-host alert. They are written at each postponement, before anything has happened. */
import { formatDuration } from '../../../common/durations.ts'
import { intervalOf, type Timing } from '../operations/dead-host.ts'
import type { Title } from './keywords.ts'
import { shortTime } from './short-time.ts'

export type DeadHostText = { title: Title; body: string }

export const deadHostText = (host: string, { nowMs, delayMs }: Timing, timeZone?: string): DeadHostText => ({
  title: `MAILSCOUT DOWN: ${host} is silent`,
  body:
    `Mailscout has been silent since ${shortTime(nowMs, timeZone)}, when it last postponed this message. ` +
    `It does that every ${formatDuration(intervalOf(delayMs))}, so it may have worked that much longer. ` +
    'Mail outages may now go unreported.\n' +
    'What to do: Check that the host is on and has a network, then run "mailscout doctor" there.',
})
