/** The tooltip for one test on the chart. */

import type { Kind } from '../../../common/monitor-types/kinds.ts'
import { measured } from '../../core/text/numbers.ts'
import { Mark } from '../parts/mark.tsx'
import { causeWord, explanation, stageWord } from '../text/results.ts'
import { zonedTime } from '../text/time.ts'
import { outcomeMark } from '../text/verdicts.ts'
import type { Point } from './chart-data.ts'

type Props = {
  point: Point
  label: string
  kind: Kind
  at: { x: number; y: number; width: number; height: number }
}

export function PointTip({ point, label, kind, at }: Props) {
  const { result } = point
  const outcome = outcomeMark(result.outcome, kind)
  const toLeft = at.x > at.width / 2
  const cause = causeWord(result)
  const explanationText = explanation(result)
  return (
    <div
      class={`tip ${toLeft ? 'tip-left' : 'tip-right'} ${at.y > at.height / 2 ? 'tip-above' : 'tip-below'}`}
      style={{ left: `${at.x}px`, top: `${at.y}px` }}
      role="status"
    >
      <p class="tip-head">
        <strong>{label}</strong>
        <Mark mark={outcome} />
        {result.rtt_ms !== null && <span class="num">{measured(result.rtt_ms)}</span>}
      </p>
      <p class="tip-time num">
        {zonedTime(result.sent_at ?? result.started_at, true)}
        {result.attempt > 1 && ` · attempt ${result.attempt}`}
        {cause !== undefined && ` · ${cause}`}
      </p>
      {result.stages.length > 0 && (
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
