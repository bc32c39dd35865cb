/** A monitor's recent tests, one bar each. Failures are taller, so that colour is not the only cue. */
import { useMemo } from 'preact/hooks'
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import { recentTestsMax } from '../../core/history/history.ts'
import { several } from '../../core/text/numbers.ts'
import type { Summary } from '../api/resources.ts'
import { useSession } from '../state/session.tsx'
import { zonedTime } from '../text/time.ts'
import { outcomeMark } from '../text/verdicts.ts'

export function TestBar({ tests, kind }: { tests: Summary['recent_tests'] | undefined; kind: Kind }) {
  const { zone } = useSession()
  // The list is rendered every second, and has thousands of bars.
  return useMemo(() => {
    const bars = (tests ?? []).map((test) => ({ ...test, ...outcomeMark(test.outcome, kind) }))
    const failed = bars.filter(({ tone }) => tone === 'bad').length
    const label =
      bars.length === 0
        ? 'No recent tests'
        : `Last ${several(bars.length, 'test')}, ${failed || 'none'} failed`
    return (
      <div class="test-bar" role="img" aria-label={label}>
        {Array.from({ length: recentTestsMax - bars.length }, (_, index) => (
          <i key={index} />
        ))}
        {bars.map(({ id, tone, word, started_at }) => (
          <i key={id} class={`tone-${tone}`} title={`${zonedTime(started_at)}: ${word}`} />
        ))}
      </div>
    )
  }, [tests, kind, zone])
}
