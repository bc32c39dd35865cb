import type { Monitor } from '../api/resources.ts'
import { useNow } from '../state/hooks.ts'
import { howLong, timeOf } from '../text/time.ts'
import { StateShape } from './mark.tsx'

/** Empty unless one of the monitors awaits an overdue message. */
export function OverdueNotice({ monitors }: { monitors: readonly Monitor[] }) {
  const now = useNow()
  const [since] = monitors
    .flatMap(({ pause, verdicts }) =>
      pause ? [] : verdicts.flatMap(({ overdue_since }) => overdue_since ?? []),
    )
    .toSorted()
  if (since === undefined) return null
  const waited = howLong(Math.max(0, now - timeOf(since)))
  return (
    <p class="notice tone-warn" role="note">
      <StateShape shape="clock" />
      Overdue: a test message has been awaited for {waited}.
    </p>
  )
}
