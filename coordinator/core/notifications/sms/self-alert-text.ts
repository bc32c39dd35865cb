/** The SMS that a coordinator sends the operator about itself. Times are wall-clock times. */
import { formatDuration } from '../../../../common/durations.ts'
import { guardProblems, type Problem } from '../../operations/self-monitoring.ts'
import type { SelfAlert, Zoned } from '../alert.ts'
import { part } from './compose.ts'
import { type SmsOutline, timeOf } from './outline.ts'

const causes: Record<Exclude<Problem['kind'], 'stalled'>, string> = {
  unavailable: 'its database is unavailable',
  read_only: 'its database is read-only',
  disk_full: 'its database disk is full',
  wrong_session: 'its database session is wrong (a pooler?)',
  not_started: 'it cannot start',
  database_stopped: 'its embedded database has stopped',
  blocked: 'its process hangs',
  safety_net_stopped: 'its safety net has stopped',
  faults_stopped: 'it cannot report faults',
}

export const causeOfProblem = (problem: Problem): string =>
  problem.kind === 'stalled' ? `its ${problem.worker} worker is stalled` : causes[problem.kind]

export const effectOfProblem = ({ kind }: Problem): string =>
  guardProblems.some((one) => one === kind) ? 'An outage may go unreported' : 'It cannot send alerts'

export function selfOutline(alert: SelfAlert & Zoned): SmsOutline {
  const named = { name: alert.host }
  if (alert.type === 'self_up') {
    const after = `, after ${formatDuration(alert.until_ms - alert.since_ms)}: it can send alerts again`
    return {
      keyword: 'MAILSCOUT UP',
      named,
      parts: [timeOf(' since ', alert.until_ms, alert), part('fixed', after)],
    }
  }
  const what = part('fixed', `: ${causeOfProblem(alert.problem)}. ${effectOfProblem(alert.problem)}`)
  return { keyword: 'MAILSCOUT DOWN', named, parts: [timeOf(' since ', alert.since_ms, alert), what] }
}
