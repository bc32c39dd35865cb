/** A probe skips tests, because a customer has used up its hourly share of the relay. */

import { hourMs } from '../../../../../common/durations.ts'
import { cappedText } from '../../../fleet/probe-problems/list.ts'
import { problemKinds } from '../../../fleet/probe-problems/problem.ts'
import type { Brief } from '../../../notifications/brief.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { type OwnKind, seenNow, usualTiming } from '../../kind.ts'

export type CappedFacts = { name: string; customer_id?: string; customer_name: string; per_hour: number }

const advice = problemKinds.relay_capped.remedy

const brief = ({ per_hour, customer_name }: CappedFacts): Brief => ({
  forms: [
    `over ${per_hour} messages an hour, tests are skipped for ${customer_name}`,
    "a customer's tests are skipped",
  ],
})

export const relayCapped: OwnKind<CappedFacts, ProbeEvidence> = {
  title: 'Relay cap reached',
  observe: ({ probe: { name, relay_cap: cap }, now_ms }) =>
    cap === null
      ? []
      : [
          seenNow(
            { name, customer_id: cap.customer.id, customer_name: cap.customer.name, per_hour: cap.per_hour },
            now_ms,
          ),
        ],
  isOver: () => true,
  // The evidence lasts an hour, so it ends a day after the last skipped test.
  timing: { ...usualTiming, clearsAfterMs: 23 * hourMs, flappingMs: 0 },
  recipients: 'operator',
  nameOf: ({ name }) => `Probe ${name}`,
  brief,
  describe: (facts) => cappedText(facts.customer_name, facts.per_hour, 'were'),
  advice,
  wording: (facts) => ({
    title: `RELAY CAP: ${facts.name}`,
    details: { cause: cappedText(facts.customer_name, facts.per_hour), advice },
    sms: { name: facts.name, brief: brief(facts) },
  }),
}
