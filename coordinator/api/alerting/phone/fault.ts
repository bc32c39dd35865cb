/** The page behind the link in a MAILSCOUT FAULT. */
import { shortTime } from '../../../core/notifications/short-time.ts'
import { kindOf } from '../../../core/warnings/kinds.ts'
import { adviceOf, nameOfWarning } from '../../../core/warnings/warning.ts'
import type { ReportedFault } from '../../../store/warnings/reported-fault.ts'
import { adviceTerm, codeTerm, howLong, type Screen } from './text.ts'

export function screenOfFault(fault: ReportedFault, shownCode: string): Screen {
  const { kind, facts, since_ms, closed_ms, acknowledged_ms, now_ms } = fault
  const text = kindOf(kind).describe(facts, { now_ms, mail_arrives: false })
  const name = nameOfWarning({ ...fault, subject_name: null })
  const code: Screen['details'][number] = [codeTerm, [shownCode]]
  const common = { name, have: null, next: null, nobody: null }
  if (closed_ms !== null)
    return {
      ...common,
      tone: 'good',
      mark: 'MAILSCOUT FAULT OVER',
      settled: 'This fault is over. No action is needed.',
      facts: [`It ended at ${shortTime(closed_ms)}.`, text],
      details: [code],
    }
  return {
    ...common,
    tone: 'unsure',
    mark: 'MAILSCOUT FAULT',
    settled: acknowledged_ms === null ? null : `Acknowledged at ${shortTime(acknowledged_ms)}.`,
    facts: [`Since ${shortTime(since_ms)}, for ${howLong(Math.max(0, now_ms - since_ms))}.`, text],
    have: acknowledged_ms === null ? 'Records that you are investigating. Outages are still alerted.' : null,
    details: [[adviceTerm, [adviceOf(fault) ?? '']], code],
  }
}
