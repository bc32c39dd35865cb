import { formatDuration, secondMs } from '../../../../common/durations.ts'
import { fastAnswerMs } from '../../../../coordinator/core/alerting/drill.ts'
import { drillLimits } from '../../../../coordinator/core/alerting/drill-limits.ts'
import { roundGapS } from '../../../../coordinator/core/alerting/escalation.ts'
import { minorRetriesMs } from '../../../../coordinator/core/notifications/retries.ts'
import { limitTable } from './tables.ts'

const refused = 'the drill does not start'

export const render = (): string =>
  limitTable([
    ['drills of a customer or the team in 24 hours', drillLimits.perDay, refused],
    ['calls in those drills', drillLimits.callsPerDay, refused],
    ['destinations of all steps together', drillLimits.destinations, refused],
    ['length of a drill', formatDuration(drillLimits.lengthMs), refused],
    [
      'time to answer after the last step',
      `${formatDuration(roundGapS * secondMs)}, or ${formatDuration(fastAnswerMs)} with \`max_wait_s\``,
      'the drill ends unanswered',
    ],
    ["retries of a drill's message", formatDuration(minorRetriesMs), 'the message is given up'],
  ])
