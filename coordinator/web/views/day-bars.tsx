/** A monitor's last 30 days, one bar each. Days with problems are taller, so colour is not the only cue. */
import { useMemo } from 'preact/hooks'
import { hourMs } from '../../../common/durations.ts'
import type { History, Monitor } from '../api/resources.ts'
import { useLoad, useNow } from '../state/hooks.ts'
import { useSession } from '../state/session.tsx'
import { daysOf, daysShown } from '../text/history.ts'

const heights = { bad: 20, unsure: 16, warn: 16, good: 11, idle: 4 }

/** `seen` is true once the monitor's row has scrolled into view. */
export function DayBars({
  monitor: { id, incident_id, decision, pause },
  seen,
}: {
  monitor: Monitor
  seen: boolean
}) {
  const { api, zone } = useSession()
  // Reload hourly, staggered by monitor id.
  const hour = Math.floor((useNow() + Number.parseInt(id.slice(-6), 16)) / hourMs)
  const key = [id, incident_id, decision === 'pending', pause?.since, hour].join()
  const [loading] = useLoad(() => api.get<History>(`/monitors/${id}/history?daily=true`), seen ? key : null)
  return useMemo(() => {
    if (loading.state !== 'ready') return <div class="days" />
    const days = daysOf(loading.value)
    const troubled = days.filter(({ tone }) => tone !== 'good' && tone !== 'idle').map(({ text }) => text)
    return (
      <svg
        class="days"
        viewBox={`0 0 ${daysShown * 6 - 1.5} 20`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`Last ${daysShown} days: ${troubled.join('; ') || 'no outages'}`}
      >
        {days.map(({ tone, text }, index) => (
          <rect
            key={text}
            class={`tone-${tone}`}
            x={index * 6}
            y={20 - heights[tone]}
            width="4.5"
            height={heights[tone]}
            rx="1"
          >
            <title>{text}</title>
          </rect>
        ))}
      </svg>
    )
  }, [loading, zone])
}
