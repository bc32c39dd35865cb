/** A probe skips tests, because a customer has used up its hourly share of the relay. */

import { hourMs } from '../../../../../common/durations.ts'
import type { Brief } from '../../../notifications/brief.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { type OwnKind, seenNow, usualTiming } from '../../kind.ts'

export type CappedFacts = { name: string; customer_name: string; per_hour: number }

const advice = "Use longer intervals, or raise the cap on the probe's page or by MAILSCOUT_RELAY_PER_HOUR."

const skipped = ({ customer_name, per_hour }: CappedFacts, verb: string): string =>
  `Tests of ${customer_name} ${verb} skipped at ${per_hour} relayed messages an hour`

const brief = ({ per_hour, customer_name }: CappedFacts): Brief => ({
  forms: [
    `over ${per_hour} messages an hour, tests are skipped for ${customer_name}`,
    "a customer's tests are skipped",
  ],
})

export const relayCapped: OwnKind<CappedFacts, ProbeEvidence> = {
  title: 'Relay cap reached',
  observe: ({ probe: { name, relay_cap: cap }, now_ms }) =>
    cap === null ? [] : [seenNow({ name, customer_name: cap.customer.name, per_hour: cap.per_hour }, now_ms)],
  isOver: () => true,
  // The evidence lasts an hour, so it ends a day after the last skipped test.
  timing: { ...usualTiming, clearsAfterMs: 23 * hourMs, flappingMs: 0 },
  recipients: 'operator',
  nameOf: ({ name }) => `Probe ${name}`,
  brief,
  describe: (facts) => skipped(facts, 'were'),
  advice,
  wording: (facts) => ({
    title: `RELAY CAP: ${facts.name}`,
    details: { cause: skipped(facts, 'are'), advice },
    sms: { keyword: 'RELAY CAP', name: facts.name, brief: brief(facts) },
  }),
}
