/** A monitor that worked is pending again, and stays so. It would alert nobody, however long that lasts. */
import { minuteMs } from '../../../../../common/durations.ts'
import { greylistingMsMax } from '../../../evaluation/greylisting.ts'
import { isPass } from '../../../evaluation/verdict.ts'
import { isGreylisted } from '../../../loss/rejections.ts'
import type { MonitorEvidence, Pending } from '../../evidence.ts'
import { byFailure, type FailedTest, failedTestsOr, failureNote, newestFailure } from '../../failed-tests.ts'
import { type Kind, usualTiming } from '../../kind.ts'

type Facts = Pick<Pending, 'cause'> & { failures: FailedTest[] }

/** The same for all forwards, whatever their intervals, so that they share a summary. */
const newMailboxMs = 10 * minuteMs
/** Another edit may shorten the time to alert, or greylisting may end, and neither requests a review. */
const recheckMs = 5 * minuteMs

/** Null if it does not apply. A new root key has a warning of its own. */
function dueMsOf({ pending, tests, settings, awaited_root_key }: MonitorEvidence): number | null {
  if (pending === undefined || pending.cause === 'new' || awaited_root_key) return null
  if (pending.cause === 'forward_mailbox') return pending.since_ms + newMailboxMs
  const waits = settings !== undefined && tests.some((test) => isGreylisted(test, settings.target))
  // While no coordinator ran, the probes could neither get the new target nor report on it.
  const fromMs = Math.max(pending.since_ms, tests.length === 0 ? (pending.running_ms ?? 0) : 0)
  return fromMs + pending.time_to_alert_ms + (waits ? greylistingMsMax : 0)
}

const describe = ({ cause, failures }: Facts): string =>
  cause === 'forward_mailbox'
    ? "No test has passed since Mailscout's forward mailbox was changed. Until one does, the monitor " +
      'sends no alerts. Point the forward at the address that the monitor now shows'
    : `No test has passed since it was edited: ${newestFailure(failures)}. Until one does, the monitor ` +
      `sends no alerts${failures.length === 0 ? '' : '. Correct its target, or repair the server'}`

export const failingSinceEdit: Kind<Facts> = {
  title: 'Failing since an edit',
  observe(evidence, open = []) {
    const { pending, tests, now_ms } = evidence
    // A pass may still be waiting for its evaluation.
    if (pending === undefined || tests.some(({ outcome }) => isPass(outcome))) return []
    const dueMs = dueMsOf(evidence)
    if (open.length === 0 && (dueMs === null || now_ms < dueMs)) return []
    const facts = { cause: pending.cause, failures: failedTestsOr(evidence, open[0]?.failures) }
    // With a shared key, an acknowledgement would also apply to other monitors.
    return [{ key: pending.monitor_id, urgency: 'high', since_ms: pending.since_ms, facts }]
  },
  isOver: (_, { pending }) => pending === undefined,
  changesAt(evidence) {
    const dueMs = dueMsOf(evidence)
    return dueMs === null ? [] : [Math.min(dueMs, evidence.now_ms + recheckMs)]
  },
  brief: ({ cause, failures }) =>
    cause === 'forward_mailbox'
      ? {
          forms: ['no alerts, our forward mailbox changed'],
          notes: ["Point the forward at the monitor's new address"],
        }
      : {
          forms: ['no pass since an edit, so no alerts'],
          notes: [...failureNote(failures), 'Check its target'],
        },
  describe,
  byLocation: byFailure(describe),
  isSevere: () => true,
  // It returns only after another edit, which an earlier message or mute does not cover.
  timing: { ...usualTiming, flappingMs: 0 },
  isSummarized: true,
  awaitsPass: true,
}
