/** Tests as a strip of bars. Failures are larger, so that colour is not the only cue. */
import { useState } from 'preact/hooks'
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import { recentTestsMax } from '../../core/history/history.ts'
import { several } from '../../core/text/numbers.ts'
import type { Monitor, Summary } from '../api/resources.ts'
import { seriesOf } from '../charts/chart-data.ts'
import type { Slots, SlotTest } from '../charts/test-slots.ts'
import { isBeforeSetup } from '../text/results.ts'
import { timeOf, zonedTime } from '../text/time.ts'
import { outcomeMark } from '../text/verdicts.ts'

const pitch = 6
const height = 24

export const countFailed = (tests: readonly SlotTest[]): number =>
  tests.filter(({ outcome }) => outcomeMark(outcome).tone === 'bad').length

/** After a failure each location has a lane, or one that fails would look like flapping. */
export function TestBar({ monitor, summary }: { monitor: Monitor; summary: Summary | undefined }) {
  const tests = (summary?.recent_tests ?? []).filter((test) => !isBeforeSetup(monitor, test))
  const slots = Array.from({ length: recentTestsMax }, (_, index) => tests.at(index - recentTestsMax))
  const failed = countFailed(tests)
  const label =
    tests.length === 0
      ? 'No recent tests'
      : `Last ${several(tests.length, 'test')}, ${failed || 'none'} failed`
  const locations = failed === 0 ? [] : seriesOf(monitor, [], [])
  // A substitute or a replaced probe has no lane, so lanes would be all green if only it failed.
  const inLanes = tests.filter(({ probe_id }) => locations.some(({ probeId }) => probeId === probe_id))
  const lanes = (countFailed(inLanes) === 0 ? [] : locations).map(({ probeId, label: name }) => ({
    name,
    slots: slots.map((slot, index) => {
      const own = slots.findLast((test, at) => at <= index && test?.probe_id === probeId)
      // A location that has stopped testing leaves a gap.
      return timeOf(slot?.started_at) - timeOf(own?.started_at) <= monitor.period_s * 1000 ? own : undefined
    }),
  }))
  return <Bars lanes={lanes.length > 1 ? lanes : [{ slots }]} kind={monitor.kind} label={label} />
}

type Props = { lanes: readonly { name?: string; slots: Slots }[]; kind: Kind; label: string }

/** Bars of one colour share a path, because the overview would otherwise have thousands of elements. */
export function Bars({ lanes, kind, label }: Props) {
  const [pointed, point] = useState({ lane: 0, index: 0 })
  const count = lanes[0]?.slots.length ?? 0
  const bars = lanes.flatMap(({ slots }, lane) =>
    slots.map((test, index) => {
      const tone = test && outcomeMark(test.outcome).tone
      const isFailure = tone === 'bad'
      return {
        tone,
        path:
          lanes.length > 1 ? stripe(index, isFailure, lane, height / lanes.length) : bar(index, isFailure),
      }
    }),
  )
  const { name, slots } = lanes[pointed.lane] ?? {}
  const test = slots?.[pointed.index]
  const tip =
    test && `${name ? `${name}, ` : ''}${zonedTime(test.started_at)}: ${outcomeMark(test.outcome, kind).word}`
  return (
    <svg
      class={lanes.length > 1 ? 'test-bar test-lanes' : 'test-bar'}
      viewBox={`0 0 ${count * pitch} ${height}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={label}
      onPointerMove={({ offsetX, offsetY, currentTarget: { clientWidth, clientHeight } }) =>
        point({
          lane: Math.floor((offsetY / clientHeight) * lanes.length),
          index: Math.floor((offsetX / clientWidth) * count),
        })
      }
    >
      <title>{tip ?? label}</title>
      {[...Map.groupBy(bars, ({ tone }) => tone)].map(([tone, alike]) => (
        <path key={tone ?? ''} class={tone && `tone-${tone}`} d={alike.map(({ path }) => path).join('')} />
      ))}
    </svg>
  )
}

function bar(index: number, isFailure: boolean): string {
  const margin = isFailure ? 1 : 5
  return `M${index * pitch + 2} ${margin}h2V${height - margin}h-2Z`
}

function stripe(index: number, isFailure: boolean, lane: number, laneHeight: number): string {
  const thickness = laneHeight * (isFailure ? 0.75 : 0.5)
  return `M${index * pitch} ${(lane + 0.5) * laneHeight - thickness / 2}h${pitch}v${thickness}h-${pitch}Z`
}
