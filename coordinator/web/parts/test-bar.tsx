/** A monitor's recent tests, one bar each. Failures are taller, so that colour is not the only cue. */
import { useState } from 'preact/hooks'
import { recentTestsMax } from '../../core/history/history.ts'
import { several } from '../../core/text/numbers.ts'
import type { Monitor, Summary } from '../api/resources.ts'
import { isBeforeSetup } from '../text/results.ts'
import { zonedTime } from '../text/time.ts'
import { outcomeMark } from '../text/verdicts.ts'

const pitch = 6
const height = 24

/** Bars of one colour share a path, because the overview would otherwise have thousands of elements. */
export function TestBar({ monitor, summary }: { monitor: Monitor; summary: Summary | undefined }) {
  const { kind } = monitor
  const tests = (summary?.recent_tests ?? []).filter((test) => !isBeforeSetup(monitor, test))
  const [pointed, point] = useState(0)
  const slots = Array.from({ length: recentTestsMax }, (_, index) => tests.at(index - recentTestsMax))
  const byOutcome = [...Map.groupBy(slots.keys(), (index) => slots[index]?.outcome)].map(
    ([outcome, indexes]) => ({ tone: outcome && outcomeMark(outcome).tone, indexes }),
  )
  const failed = byOutcome.flatMap(({ tone, indexes }) => (tone === 'bad' ? indexes : [])).length
  const label =
    tests.length === 0
      ? 'No recent tests'
      : `Last ${several(tests.length, 'test')}, ${failed || 'none'} failed`
  const test = slots[pointed]
  return (
    <svg
      class="test-bar"
      viewBox={`0 0 ${recentTestsMax * pitch} ${height}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={label}
      onPointerMove={({ offsetX, currentTarget }) =>
        point(Math.floor((offsetX / currentTarget.clientWidth) * recentTestsMax))
      }
    >
      <title>{test ? `${zonedTime(test.started_at)}: ${outcomeMark(test.outcome, kind).word}` : label}</title>
      {byOutcome.map(({ tone, indexes }) => (
        <path
          key={indexes[0]}
          class={tone && `tone-${tone}`}
          d={indexes.map((index) => bar(index, tone === 'bad' ? 1 : 5)).join('')}
        />
      ))}
    </svg>
  )
}

const bar = (index: number, margin: number): string =>
  `M${index * pitch + 2} ${margin}h2V${height - margin}h-2Z`
