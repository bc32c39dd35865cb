/** The tooltip for one test on the chart. */

import type { Kind } from '../../../common/monitor-types/kinds.ts'
import { measured } from '../../core/text/numbers.ts'
import { Mark } from '../parts/mark.tsx'
import { causeWord, explanation, stageWord } from '../text/results.ts'
import { attemptsText, testMark } from '../text/tests.ts'
import { zonedTime } from '../text/time.ts'
import type { Point } from './chart-data.ts'
import { isRunning } from './shown-tests.ts'

type Props = {
  point: Point
  label: string
  kind: Kind
  at: { x: number; y: number; width: number; height: number }
}

export function PointTip({ point, label, kind, at }: Props) {
  const { test } = point
  const result = isRunning(test) ? null : test
  const attempts = attemptsText(test, kind)
  const toLeft = at.x > at.width / 2
  const cause = result === null ? undefined : causeWord(result)
  const explanationText = result && explanation(result)
  return (
    <div
      class={`tip ${toLeft ? 'tip-left' : 'tip-right'} ${at.y > at.height / 2 ? 'tip-above' : 'tip-below'}`}
      style={{ left: `${at.x}px`, top: `${at.y}px` }}
      role="status"
    >
      <p class="tip-head">
        <strong>{label}</strong>
        <Mark mark={testMark(test, kind)} />
        {result !== null && result.rtt_ms !== null && <span class="num">{measured(result.rtt_ms)}</span>}
      </p>
      <p class="tip-time num">
        {zonedTime(result?.sent_at ?? test.started_at, true)}
        {result !== null && result.attempt > 1 && ` · attempt ${result.attempt}`}
        {cause !== undefined && ` · ${cause}`}
      </p>
      {attempts !== null && <p class="tip-words">{attempts}.</p>}
      {result !== null && result.stages.length > 0 && (
        <dl class="tip-stages">
          {result.stages.map((stage) => (
            <div key={stage.name}>
              <dt>{stageWord(stage.name)}</dt>
              <dd class="num">{measured(stage.ms)}</dd>
            </div>
          ))}
        </dl>
      )}
      {explanationText !== null && <p class="tip-words">{explanationText}</p>}
    </div>
  )
}
