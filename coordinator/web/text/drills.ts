/** What a drill costs, and how it went. */
import { amount, several } from '../../core/text/numbers.ts'
import type { Drill, DrillSummary } from '../api/resources.ts'
import { howLong, moment, timeOf } from './time.ts'
import type { Mark } from './verdicts.ts'

const marks: Record<DrillSummary['status'], Mark> = {
  running: { tone: 'idle', shape: 'clock', word: 'Running', meaning: '' },
  acknowledged: { tone: 'good', shape: 'check', word: 'Acknowledged', meaning: '' },
  unanswered: { tone: 'bad', shape: 'cross', word: 'Not acknowledged', meaning: '' },
  stopped: { tone: 'idle', shape: 'dash', word: 'Stopped', meaning: '' },
}

export const drillMark = ({ status }: DrillSummary): Mark => marks[status]

/** Without a full stop, and without what only the messages tell. */
export function drillOutcome({ status, started_at, ends_at, acknowledged_by }: DrillSummary): string {
  const length = howLong(timeOf(ends_at) - timeOf(started_at))
  if (status === 'running') return 'Nobody has acknowledged yet'
  if (status === 'unanswered') return `Nobody acknowledged within ${length}`
  if (status === 'stopped') return `Stopped after ${length}`
  return `${acknowledged_by ?? 'Somebody'} acknowledged after ${length}`
}

export type DrillResult = Pick<Mark, 'tone' | 'shape'> & { sentence: string }

/** An acknowledgement is good news only if nothing failed, and if it proves that a message arrived. */
export function drillResult(drill: Drill): DrillResult {
  const { tone, shape } = drillMark(drill)
  const outcome = drillOutcome(drill)
  const flaw = flawOf(drill)
  if (flaw === null) return { tone, shape, sentence: `${outcome}.` }
  const sentence = `${outcome}, ${drill.status === 'acknowledged' ? 'but' : 'and'} ${flaw}.`
  return tone === 'bad' ? { tone, shape, sentence } : { tone: 'warn', shape: 'alert', sentence }
}

function flawOf({ status, messages }: Drill): string | null {
  const tried = messages.filter((one) => one.status !== 'planned' && one.status !== 'cancelled')
  const failed = tried.filter((one) => one.status === 'failed' || one.status === 'retrying').length
  if (failed > 0)
    return tried.length === 1
      ? 'the only message failed'
      : `${amount(failed)} of ${amount(tried.length)} messages failed`
  const isProven = messages.some(({ answered_at }) => answered_at !== null)
  return status === 'acknowledged' && !isProven ? 'no message was answered' : null
}

export const drillFacts = (drill: DrillSummary, nowMs: number): string =>
  `Started ${moment(drill.started_at, nowMs)} by ${drill.started_by}` +
  (drill.status === 'running' ? `. It ends by itself at ${moment(drill.ends_at, nowMs)}.` : '.')

export function drillCost({ sms, calls }: Pick<DrillSummary, 'sms' | 'calls'>): string {
  const paid = [sms > 0 && `${amount(sms)} SMS`, calls > 0 && several(calls, 'phone call')].filter(Boolean)
  return paid.length === 0 ? 'No paid SMS or calls' : `Up to ${paid.join(' and ')}`
}
