/** The iCalendar feed of a schedule. Calendar apps cannot send a key, so the feed's URL is the secret. */
import { dayMs } from '../../../common/durations.ts'
import { calendarOf } from '../../core/alerting/on-call/icalendar.ts'
import { shiftsIn } from '../../core/alerting/on-call/shifts.ts'
import { hashToken } from '../../flow/notifications/phone-link.ts'
import { found } from '../../manage/errors.ts'
import { findScheduleByFeed, type ListedSchedule, type ScheduleRow } from '../../store/alerting/schedules.ts'
import type { ApiServer, RouteContext } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { TokenBuckets } from '../rate-limit.ts'

export const feedPath = '/calendar'

/** Per client. A calendar service fetches the feeds of many people from one address. */
export const feedRate = { burst: 100, perSecond: 2 }

/** The name that the contact had at the end of a shift. Without `endMs`, it is today's. */
export const nameIn = (
  { names, former_names = [] }: ListedSchedule & Partial<Pick<ScheduleRow, 'former_names'>>,
  contactId: string,
  endMs = Number.POSITIVE_INFINITY,
): string =>
  former_names.find(({ id, until_ms }) => id === contactId && (until_ms === null || until_ms >= endMs))
    ?.name ??
  names.get(contactId) ??
  'A deleted contact'

export function registerScheduleFeeds(app: ApiServer, { database, runtime }: RouteContext): void {
  const callers = new TokenBuckets(feedRate)
  const find = async (file: string) =>
    found(await findScheduleByFeed(database.system, hashToken(file.replace(/\.ics$/, ''))), 'calendar')
  app.get<{ Params: { file: string } }>(
    `${feedPath}/:file`,
    {
      config: { heavy: true },
      schema: { hide: true },
      // Check the token first, so that a guessed URL does not start a worker process.
      async onRequest(request) {
        const allowed = callers.take(request.client.network, runtime.monotonicMs())
        if (!allowed.taken) throw new RateLimited('Too many requests', allowed.retryAfterS)
        await find(request.params.file)
      },
    },
    async (request, reply) => {
      const row = await find(request.params.file)
      const span = { start_ms: row.now_ms - 35 * dayMs, end_ms: row.now_ms + 365 * dayMs }
      // Omit a past shift that the range truncates, because it would be a different event on each request.
      const shifts = shiftsIn(row, span)
        .filter(({ start_ms, end_ms }) => start_ms > span.start_ms || end_ms > row.now_ms)
        .map((shift) => ({ ...shift, contact_name: nameIn(row, shift.contact_id, shift.end_ms) }))
      return reply
        .type('text/calendar; charset=utf-8')
        .header('cache-control', 'no-store')
        .send(calendarOf(row, shifts, row.now_ms))
    },
  )
}
