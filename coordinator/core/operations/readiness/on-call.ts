/** Times in the coming days when a step that names only schedules has nobody on call. */
import { dayMs } from '../../../../common/durations.ts'
import { gapsIn, type OnCallSchedule, shiftsIn } from '../../alerting/on-call/shifts.ts'
import { shortTime } from '../../notifications/short-time.ts'
import { merged } from '../../time/spans.ts'
import { item, type ReadinessItem, some, step } from './item.ts'
import type { UsedPolicy } from './targets.ts'

export const daysAhead = 14
const shown = 5

export type OnCallGap = {
  policy_id: string
  policy_name: string
  /** Null for a gap that has begun. */
  start_ms: number | null
  /** No other step reaches anybody at that time either. */
  is_uncovered: boolean
}
type Schedules = ReadonlyMap<string, OnCallSchedule>

/** The first gap of each policy that has one; the worse kind first. */
export function findGaps(
  policies: readonly (UsedPolicy & { name: string })[],
  all: Schedules,
  nowMs: number,
) {
  const span = { start_ms: nowMs, end_ms: nowMs + daysAhead * dayMs }
  const covered = new Map([...all].map(([id, schedule]) => [id, merged(shiftsIn(schedule, span))]))
  return policies
    .flatMap(({ id, name, steps }): OnCallGap[] => {
      const rotating = steps
        .filter(({ contact_ids }) => contact_ids.length === 0)
        .map(({ schedule_ids = [] }) => schedule_ids.flatMap((one) => covered.get(one) ?? []))
      const [uncovered] = rotating.length === steps.length ? gapsIn(rotating.flat(), span) : []
      const [first] = rotating
        .flatMap((ofStep) => gapsIn(ofStep, span))
        .sort((a, b) => a.start_ms - b.start_ms)
      const gap = uncovered ?? first
      if (gap === undefined) return []
      const start_ms = gap.start_ms <= nowMs ? null : gap.start_ms
      return [{ policy_id: id, policy_name: name, start_ms, is_uncovered: gap === uncovered }]
    })
    .sort((a, b) => Number(b.is_uncovered) - Number(a.is_uncovered))
}

export function onCallGaps({
  on_call_gaps: gaps,
}: {
  on_call_gaps: readonly OnCallGap[]
}): ReadinessItem | null {
  if (gaps.length === 0) return null
  const first = gaps.slice(0, shown)
  const text = first.map(
    ({ policy_name, start_ms, is_uncovered }) =>
      `${is_uncovered ? 'all steps' : 'a step'} of “${policy_name}” ` +
      (start_ms === null ? 'now' : `from ${shortTime(start_ms)}`),
  )
  const isUncovered = gaps.some(({ is_uncovered }) => is_uncovered)
  const shownItem = item(
    'on_call_gaps',
    isUncovered ? 'warning' : 'ok',
    `Nobody is on call in ${some(text, gaps.length)}.`,
    {
      consequence: isUncovered ? 'An outage at that time alerts nobody.' : null,
      steps: [
        step('An empty step passes the alert on at once. To close a gap, add an override or another step.'),
      ],
      concerns: {
        count: gaps.length,
        first: first.map(({ policy_id, policy_name }) => ({
          kind: 'policy',
          id: policy_id,
          name: policy_name,
        })),
      },
    },
  )
  return { ...shownItem, suggestion: !isUncovered }
}
