/** A mailbox has reached a `warn` threshold. */
import type { LimitExcess as Reading } from '../../../../../common/wire/results.ts'
import { isPass } from '../../../evaluation/verdict.ts'
import { limitWarning } from '../../../monitors/mailbox-limits.ts'
import type { Location, MonitorEvidence } from '../../evidence.ts'
import type { Kind } from '../../kind.ts'

/** All locations read the same mailbox, so only the latest test that could read it matters. */
const latestReading = ({ tests }: MonitorEvidence) =>
  tests
    .filter(({ outcome }) => isPass(outcome) || outcome === 'over_limit')
    .toSorted((a, b) => b.finished_ms - a.finished_ms)[0]

export const nearLimit: Kind<Location & Reading> = {
  title: 'Mailbox near a limit',
  observe(evidence) {
    const test = latestReading(evidence)
    if (test === undefined) return []
    const { probe_id, region, finished_ms: since_ms, detail } = test
    const warned = (detail.findings ?? []).filter(({ level }) => level === 'warn')
    return warned.map((reading) => ({
      key: reading.what,
      urgency: 'normal',
      since_ms,
      facts: { ...reading, probe_id, region },
    }))
  },

  // It is not over if the value has reached the `fail` threshold.
  isOver({ what }, evidence) {
    const test = latestReading(evidence)
    return test !== undefined && !test.detail.findings?.some((reading) => reading.what === what)
  },

  brief: (facts) => ({ forms: [limitWarning(facts), 'mailbox near its limit'] }),
  describe: limitWarning,
  byLocation: (facts) => [{ ...facts, text: limitWarning(facts) }],
  isSuggestedBy: ({ detail }) => detail.findings?.some(({ level }) => level === 'warn') === true,
}
