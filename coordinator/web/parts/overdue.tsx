import type { Monitor } from '../api/resources.ts'
import { useNow } from '../state/hooks.ts'
import { currentFailureMark } from '../text/current-failure.ts'
import { howLong, timeOf } from '../text/time.ts'
import { MarkNotice, StateShape } from './mark.tsx'

/** Empty unless one of the monitors is failing without an incident, or awaits an overdue message. */
export function OverdueNotice({ monitors }: { monitors: readonly Monitor[] }) {
  const now = useNow()
  const [since] = monitors
    .flatMap(({ pause, verdicts }) =>
      pause ? [] : verdicts.flatMap(({ overdue_since }) => overdue_since ?? []),
    )
    .toSorted()
  const [failure] = monitors.flatMap((monitor) => currentFailureMark(monitor) ?? [])
  if (failure !== undefined) return <MarkNotice mark={failure} />
  if (since === undefined) return null
  const waited = howLong(Math.max(0, now - timeOf(since)))
  return (
    <p class="notice tone-warn" role="note">
      <StateShape shape="clock" />
      Overdue: a test message has been awaited for {waited}.
    </p>
  )
}
