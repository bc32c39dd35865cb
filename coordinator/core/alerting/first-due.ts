/** When a notification was first due. That is before it is written if the engine is late, or replaces one. */
import { secondMs } from '../../../common/durations.ts'
import type { NotificationEntry } from './inputs.ts'
import { alertKindOf } from './notified.ts'
import type { AlertPlan } from './plan.ts'
import type { MessageLine } from './run-output.ts'

/** `due_ms`: when the run should have taken place. */
type Run = Pick<AlertPlan, 'cancelled' | 'stepsDue'> & { due_ms: number; now_ms: number }

export function firstDueMs(line: MessageLine, address: string, run: Run): number {
  // WAS DOWN stands in for an alert that did not get through.
  const kinds = line.kind === 'past' ? ['past', 'down'] : [line.kind]
  const entries = line.subject.log.filter((entry) => entry.address === address && kinds.includes(entry.kind))
  return Math.min(run.now_ms, ownDueMs(line, address, run), ...replacedDueMs(entries, run.cancelled))
}

function ownDueMs(line: MessageLine, address: string, run: Run): number {
  const step =
    line.kind === alertKindOf(line.subject) ? run.stepsDue.get(line.subject.id)?.get(address) : undefined
  if (step?.is_held) return step.due_ms
  // What an earlier run left waiting, as during maintenance, was not due then.
  return Math.max(run.due_ms, step?.due_ms ?? eventMs(line) ?? run.now_ms)
}

/** The time of what it reports. */
function eventMs({ kind, subject }: MessageLine): number | undefined {
  const { end, acknowledged, incident, policy, progress } = subject
  switch (kind) {
    case 'resolved':
    case 'past':
      return progress.recovery_waits ? undefined : (progress.delay_over_ms ?? end?.at_ms)
    case 'acknowledged':
      return acknowledged?.at_ms
    case 'reminder':
      return acknowledged ? acknowledged.at_ms + (policy?.remind_after_s ?? 0) * secondMs : undefined
    case 'diagnosis':
      return incident?.cause.diagnosis?.found_ms
    default:
      return undefined
  }
}

/** The destination has been waiting for this news since the messages that did not get through. */
function replacedDueMs(entries: readonly NotificationEntry[], cancelled: ReadonlySet<string>): number[] {
  const sentMs = Math.max(...entries.flatMap(({ state, written_ms }) => (state === 'sent' ? written_ms : [])))
  return entries
    .filter(({ state, message_id }) => state === 'failed' || cancelled.has(message_id))
    .filter(({ written_ms }) => written_ms > sentMs)
    .map(({ first_due_ms, written_ms }) => first_due_ms ?? written_ms)
}
