/** Many unrelated mail systems reject a probe as a sender. */

import { isRejectedWidely } from '../../../evaluation/verdict.ts'
import type { Brief } from '../../../notifications/brief.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { dailyTiming, type OwnKind, seenNow } from '../../kind.ts'

export type RejectedFacts = { name: string; rejected_by: number }

const advice = 'Check blocklists, reverse DNS and SPF'
const describe = ({ rejected_by }: RejectedFacts): string => `${rejected_by} domains reject its mail`

const brief = (facts: RejectedFacts): Brief => ({ forms: [describe(facts)], notes: [advice] })

export const probeRejected: OwnKind<RejectedFacts, ProbeEvidence> = {
  title: 'Probe rejected by many domains',
  observe: ({ probe, now_ms }) =>
    isRejectedWidely(probe) ? [seenNow({ name: probe.name, rejected_by: probe.rejected_by }, now_ms)] : [],
  isOver: () => true,
  timing: dailyTiming,
  recipients: 'operator',
  nameOf: ({ name }) => `Probe ${name}`,
  brief,
  describe,
  advice: `${advice}.`,
  wording: (facts) => ({
    title: `PROBE REJECTED: ${facts.name}`,
    details: { cause: describe(facts), advice: `${advice}.` },
    sms: { keyword: 'PROBE REJECTED', name: facts.name, brief: brief(facts) },
  }),
}
