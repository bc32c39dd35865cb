/** A forward bounces although the mailbox works. It is no proven outage, but real mail may bounce too. */
import { isForwardRefusal } from '../../../../../common/reason-codes.ts'
import { isPass } from '../../../evaluation/verdict.ts'
import { type Refusal, refusalOf } from '../../../monitors/forwards/refusals.ts'
import type { Location, MonitorEvidence } from '../../evidence.ts'
import type { Kind } from '../../kind.ts'

type Facts = Location & Pick<Refusal, 'code' | 'response'>

/** The newest test that shows what becomes of a forward. */
const decidingTest = ({ tests }: MonitorEvidence) =>
  tests
    .filter(({ outcome, detail }) => isPass(outcome) || isForwardRefusal(detail.reason_code))
    .toSorted((a, b) => b.finished_ms - a.finished_ms)[0]

const describe = ({ code, response }: Facts): string =>
  code === 'sender_refused'
    ? `Your sending server is rejected: ${response}. Other receivers may reject its mail too. Check its ` +
      'reverse DNS and the blocklists. These tests do not count'
    : `The forward was refused: ${response}. The bounce does not show whether your mail system or ` +
      "Mailscout's mailbox is the cause, so these tests do not count"

export const forwardRefused: Kind<Facts> = {
  title: 'Forward refused',
  observe(evidence) {
    const test = decidingTest(evidence)
    const refusal = test && refusalOf(test.detail)
    if (test === undefined || refusal === undefined) return []
    const { code, response, likeness } = refusal
    if (code === 'mailbox_refused' || evidence.shared_refusals?.some((one) => one.likeness === likeness))
      return []
    const { probe_id, region, finished_ms: since_ms } = test
    const urgency = code === 'sender_refused' ? 'high' : 'normal'
    return [{ key: code, urgency, since_ms, facts: { probe_id, region, code, response } }]
  },
  isOver: (_, evidence) => decidingTest(evidence) !== undefined,
  brief: ({ code, response: quote }) =>
    code === 'sender_refused'
      ? { forms: ['your sending server is rejected'], quote, notes: ['Check its reverse DNS and blocklists'] }
      : { forms: ['forward refused, tests do not count'], quote },
  describe,
  byLocation: (facts) => [{ probe_id: facts.probe_id, region: facts.region, text: describe(facts) }],
  isSuggestedBy: ({ detail }) => isForwardRefusal(detail.reason_code),
  isSevere: (urgency) => urgency !== 'normal',
  isSummarized: true,
}
