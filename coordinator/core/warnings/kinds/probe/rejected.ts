/** Many unrelated mail systems reject a probe as a sender. */

import { hasProblem, rejectedText } from '../../../fleet/probe-problems/list.ts'
import { problemKinds } from '../../../fleet/probe-problems/problem.ts'
import type { Brief } from '../../../notifications/brief.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { dailyTiming, type OwnKind, seenNow } from '../../kind.ts'

export type RejectedFacts = { name: string; rejected_by: number }

const advice = problemKinds.rejected.remedy
const describe = ({ rejected_by }: RejectedFacts): string => rejectedText(rejected_by)

const brief = (facts: RejectedFacts): Brief => ({ forms: [describe(facts)], notes: [advice] })

export const probeRejected: OwnKind<RejectedFacts, ProbeEvidence> = {
  title: 'Probe rejected by many domains',
  observe(evidence) {
    const { name, rejected_by } = evidence.probe
    return hasProblem(evidence, 'rejected') ? [seenNow({ name, rejected_by }, evidence.now_ms)] : []
  },
  isOver: () => true,
  timing: dailyTiming,
  recipients: 'operator',
  nameOf: ({ name }) => `Probe ${name}`,
  brief,
  describe,
  advice,
  wording: (facts) => ({
    title: `PROBE REJECTED: ${facts.name}`,
    details: { cause: describe(facts), advice },
    sms: { name: facts.name, brief: brief(facts) },
  }),
}
