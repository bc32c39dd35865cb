/** Four weeks of a schedule, day by day, in the schedule's time zone. */
import { useState } from 'preact/hooks'
import { dayMs, isoTime } from '../../../../common/durations.ts'
import { instantOf, localDayMs, offsetMs } from '../../../core/time/local-time.ts'
import type { Schedule, Shift } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { useLoad, useNow } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

const daysShown = 28
const dayText = (day: number) =>
  new Date(day).toLocaleDateString('en-GB', {
    weekday: 'short',
    day: 'numeric',
    month: 'short',
    timeZone: 'UTC',
  })

export function Calendar({ schedule }: { schedule: Schedule }) {
  const { api } = useSession()
  const { id, time_zone: zone } = schedule
  const [page, setPage] = useState(0)
  const today = localDayMs(zone, useNow())
  const monday = today - ((new Date(today).getUTCDay() + 6) % 7) * dayMs + page * daysShown * dayMs
  const [from, to] = [monday, monday + daysShown * dayMs].map((day) => isoTime(instantOf(zone, day, 0)))
  const path = apiUrl('/schedules/:id/shifts', { id, from, to })
  const tools = (
    <div class="actions">
      <button type="button" class="button button-small" onClick={() => setPage(page - 1)}>
        Earlier
      </button>
      <button type="button" class="button button-small" onClick={() => setPage(page + 1)}>
        Later
      </button>
    </div>
  )
  return (
    <Panel title="Calendar" note={zone} tools={tools}>
      <Loaded of={useLoad(() => api.get(path), path + JSON.stringify(schedule))} what="the shifts">
        {({ data }) => (
          <ol class="calendar">
            {Array.from({ length: daysShown }, (_, index) => monday + index * dayMs).map((day) => (
              <li key={day} aria-current={day === today ? 'date' : undefined}>
                <p class="quiet small">{dayText(day)}</p>
                <Day shifts={data} zone={zone} day={day} />
              </li>
            ))}
          </ol>
        )}
      </Loaded>
    </Panel>
  )
}

/** Lists one day's shifts and gaps with their start times. */
function Day({ shifts, zone, day }: { shifts: readonly Shift[]; zone: string; day: number }) {
  const startMs = instantOf(zone, day, 0)
  const endMs = instantOf(zone, day + dayMs, 0)
  const edges = shifts.flatMap(({ starts_at, ends_at }) => [Date.parse(starts_at), Date.parse(ends_at)])
  const times = [...new Set([startMs, ...edges.filter((ms) => ms > startMs && ms < endMs)])]
  return times.map((ms) => {
    const shift = shifts.find(
      ({ starts_at, ends_at }) => Date.parse(starts_at) <= ms && ms < Date.parse(ends_at),
    )
    return (
      <p key={ms} class={shift === undefined ? 'tone-warn strong' : undefined}>
        {ms > startMs && <span class="quiet num">{isoTime(ms + offsetMs(zone, ms)).slice(11, 16)} </span>}
        {shift?.contact_name ?? 'Nobody'}
        {shift?.is_override && <span class="quiet"> (override)</span>}
      </p>
    )
  })
}
