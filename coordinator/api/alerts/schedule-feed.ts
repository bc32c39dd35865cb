/** The iCalendar feed of a schedule. Calendar programs cannot send a key, so its address is the secret. */
import { dayMs } from '../../../common/durations.ts'
import { calendarOf } from '../../core/on-call/icalendar.ts'
import { shiftsIn } from '../../core/on-call/shifts.ts'
import { hashToken } from '../../flow/alerts/phone-link.ts'
import { found } from '../../manage/faults.ts'
import { findScheduleByFeed, type ScheduleRow } from '../../store/alerts/schedules.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { TokenBuckets } from '../rate-limit.ts'

export const feedPath = '/calendar'

/** Behind a proxy, this is for all calendars together. */
const rate = { burst: 100, perSecond: 2 }

export const nameIn = ({ names }: ScheduleRow, contactId: string): string =>
  names[contactId] ?? 'A deleted contact'

export function registerScheduleFeeds(app: ApiServer, { database, runtime }: ApiContext): void {
  const callers = new TokenBuckets(rate)
  app.get<{ Params: { file: string } }>(
    `${feedPath}/:file`,
    { schema: { hide: true } },
    async (request, reply) => {
      const allowed = callers.take(request.ip, runtime.monotonicMs())
      if (!allowed.taken) throw new RateLimited('Too many requests', allowed.retryAfterS)
      const hash = hashToken(request.params.file.replace(/\.ics$/, ''))
      const row = found(await findScheduleByFeed(database.system, hash), 'calendar')
      const span = { start_ms: row.now_ms - 35 * dayMs, end_ms: row.now_ms + 365 * dayMs }
      // A shift that is cut off would be another event at each request.
      const shifts = shiftsIn(row, span)
        .filter(({ start_ms, end_ms }) => start_ms > span.start_ms || end_ms > row.now_ms)
        .map((shift) => ({ ...shift, contact_name: nameIn(row, shift.contact_id) }))
      return reply
        .type('text/calendar; charset=utf-8')
        .header('cache-control', 'no-store')
        .send(calendarOf(row, shifts, row.now_ms))
    },
  )
}
