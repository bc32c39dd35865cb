/** A new monitor is still pending after a day, so its setup was probably never finished. */
import { dayMs } from '../../../../../common/durations.ts'
import { isPass } from '../../../evaluation/verdict.ts'
import { byFailure, type FailedTest, failedTestsOr, failureNote, newestFailure } from '../../failed-tests.ts'
import type { Kind } from '../../kind.ts'

type Facts = { failures: FailedTest[] }

export const setupMsMax = dayMs

const describe = ({ failures }: Facts): string =>
  `No test has ever passed: ${newestFailure(failures)}. Until one does, the monitor sends no alerts. ` +
  'Finish its setup, or pause it'

export const neverPassed: Kind<Facts> = {
  title: 'Never passed',
  observe(evidence, open = []) {
    const { pending, tests, now_ms } = evidence
    if (pending?.cause !== 'new' || now_ms < pending.since_ms + setupMsMax) return []
    // A pass may still be waiting for its evaluation.
    if (tests.some(({ outcome }) => isPass(outcome))) return []
    return [
      {
        key: '',
        urgency: 'normal',
        since_ms: pending.since_ms,
        facts: { failures: failedTestsOr(evidence, open[0]?.failures) },
      },
    ]
  },
  isOver: (_, { pending }) => pending === undefined,
  changesAt: ({ pending }) => (pending?.cause === 'new' ? [pending.since_ms + setupMsMax] : []),
  brief: ({ failures }) => ({
    forms: ['never passed, so no alerts'],
    notes: [...failureNote(failures), 'Finish its setup'],
  }),
  describe,
  byLocation: byFailure(describe),
  isSummarized: true,
  isNeverPaid: true,
  awaitsPass: true,
}
