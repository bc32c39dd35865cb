/** Relative and absolute times. The tooltip has the full time in UTC. */
import { useNow } from '../state/hooks.ts'
import { ago, moment, timeOf } from '../text/time.ts'

type Time = string | number | null | undefined

const iso = (time: Time): string | undefined => {
  const timeMs = timeOf(time)
  return Number.isNaN(timeMs) ? undefined : new Date(timeMs).toISOString()
}

export function Age({ time }: { time: Time }) {
  const now = useNow()
  return (
    <time class="num" dateTime={iso(time)} title={iso(time)}>
      {ago(time, now)}
    </time>
  )
}

export function Moment({ time, seconds = false }: { time: Time; seconds?: boolean }) {
  const now = useNow()
  return (
    <time class="num" dateTime={iso(time)} title={iso(time)}>
      {moment(time, now, seconds)}
    </time>
  )
}
