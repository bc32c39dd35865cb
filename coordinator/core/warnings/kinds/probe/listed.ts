/** A probe's address is on one of the blocklists that the operator has switched on. */

import { problemKinds } from '../../../fleet/probe-problems/problem.ts'
import type { Brief } from '../../../notifications/brief.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { dailyTiming, type OwnKind, seenNow } from '../../kind.ts'

export type ListedFacts = { name: string; listings: string }

const advice = problemKinds.listed.remedy

const brief = ({ listings }: Pick<ListedFacts, 'listings'>): Brief => ({
  forms: [listings.replace(/\.$/, ''), 'its address is on a blocklist'],
  notes: ['Ask for removal'],
})

export const probeListed: OwnKind<ListedFacts, ProbeEvidence> = {
  title: 'Probe on a blocklist',
  observe: ({ probe: { name, listings }, now_ms }) =>
    listings === null ? [] : [seenNow({ name, listings }, now_ms)],
  isOver: () => true,
  timing: dailyTiming,
  recipients: 'operator',
  nameOf: ({ name }) => `Probe ${name}`,
  brief,
  describe: ({ listings }) => listings,
  advice,
  wording: ({ name, listings }) => ({
    title: `PROBE LISTED: ${name}`,
    details: { cause: listings, advice },
    sms: { name, brief: brief({ listings }) },
  }),
}
