/** The SMS that a coordinator sends the operator about itself. Times are wall-clock times. */
import { formatDuration } from '../../../common/durations.ts'
import { shortTime } from '../notifications/short-time.ts'
import { guardProblems, type Problem } from '../operations/self-monitoring.ts'
import { compose, nameOf, type SmsText, timed } from './fit-text.ts'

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

export function selfAlertText(host: string, problem: Problem, sinceMs: number): SmsText {
  const when = timed(` since ${shortTime(sinceMs)}`)
  const what = `: ${causeOfProblem(problem)}. ${effectOfProblem(problem)}`
  return compose(['MAILSCOUT DOWN ', nameOf({ monitor_name: host }), when, what])
}

export function selfRecoveryText(host: string, sinceMs: number, untilMs: number): SmsText {
  const when = timed(` since ${shortTime(untilMs)}`)
  const what = `, after ${formatDuration(untilMs - sinceMs)}`
  return compose(['MAILSCOUT UP ', nameOf({ monitor_name: host }), when, what, ': it can send alerts again'])
}
