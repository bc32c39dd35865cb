/** Tests as a strip of marks, above a line for each lane. */
import { useMemo, useState } from 'preact/hooks'
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { Monitor, Summary } from '../api/resources.ts'
import { recentStrip, type Strip } from '../charts/recent-strip.ts'
import { runningTests } from '../charts/shown-tests.ts'
import { markAt, pathsOf, stripHeight } from '../charts/test-marks.ts'
import { useNow } from '../state/hooks.ts'
import { testText } from '../text/tests.ts'

type Props = { monitor: Monitor; summary: Summary | undefined }

export function TestBar({ monitor, summary }: Props) {
  if (monitor.running_tests.length > 0) return <WithRunning monitor={monitor} summary={summary} />
  return <Bars strip={recentStrip(monitor, summary?.recent_tests ?? [], [])} kind={monitor.kind} />
}

/** A separate component, so that only these strips look at the clock every second. */
function WithRunning({ monitor, summary }: Props) {
  const ended = summary?.recent_tests ?? []
  const running = runningTests(monitor, ended, useNow())
  return useMemo(
    () => <Bars strip={recentStrip(monitor, ended, running)} kind={monitor.kind} />,
    [monitor, summary, running.length],
  )
}

export function Bars({ strip: { marks, lanes, width, label }, kind }: { strip: Strip; kind: Kind }) {
  const [pointed, point] = useState<{ lane: number; x: number } | null>(null)
  const paths = useMemo(() => pathsOf(marks), [marks])
  const laneCount = Math.max(1, lanes.length)
  const lines = Array.from(
    { length: laneCount },
    (_, lane) => `M0 ${((lane + 0.5) * stripHeight) / laneCount}H${width}`,
  )
  const mark = pointed && markAt(marks, pointed.lane, pointed.x)
  const name = mark && lanes[mark.lane]
  return (
    <svg
      class={laneCount > 1 ? 'test-bar test-lanes' : 'test-bar'}
      viewBox={`0 0 ${width} ${stripHeight}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={label}
      onPointerMove={({ offsetX, offsetY, currentTarget: { clientWidth, clientHeight } }) =>
        point({ lane: Math.floor((offsetY / clientHeight) * laneCount), x: (offsetX / clientWidth) * width })
      }
      onPointerLeave={() => point(null)}
    >
      <title>{mark ? `${name ? `${name}, ` : ''}${testText(mark.test, kind)}` : label}</title>
      <path class="lane" d={lines.join('')} />
      {paths.map(({ tone, isHollow, d }, index) => (
        <path key={index} class={isHollow ? `tone-${tone} running` : `tone-${tone}`} d={d} />
      ))}
    </svg>
  )
}
