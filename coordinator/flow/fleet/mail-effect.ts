/** What other mail settings of a probe would do to quorums and responders. It changes nothing. */
import { isWithin } from '../../../common/domains.ts'
import { domainOf } from '../../../common/mail/headers.ts'
import type { Reference } from '../../../common/wire/assignment.ts'
import { fleetsAround, losesQuorum, type MailPlan, newlyJoined } from '../../core/fleet/mail-change.ts'
import type { Sql } from '../../store/db/connection.ts'
import type { Paging } from '../../store/db/listing.ts'
import { readCandidates } from '../../store/fleet/assignments.ts'
import { readAffectedMonitors } from '../../store/fleet/mail-effect.ts'
import { readMonitorGroups } from '../../store/fleet/monitor-groups.ts'
import { findProbes, type ProbeRow, returnDomains } from '../../store/fleet/probes.ts'

type Question = {
  probe: ProbeRow
  plan: MailPlan
  namedDomains: readonly string[]
  references: readonly Reference[]
}

export async function readMailEffect(sql: Sql, question: Question, paging: Paging) {
  const { probe, plan, namedDomains, references } = question
  const fleets = fleetsAround((await readCandidates(sql)).probes, probe.id, plan)
  const losing = (await readMonitorGroups(sql, 1)).filter((group) => losesQuorum(group, fleets))
  const address = plan.return_address === probe.return_address ? null : plan.return_address
  const known = [...namedDomains, ...(await returnDomains(sql))]
  // A probe with a relay sends its self-checks to itself.
  const concernsReferences = address !== null && !plan.account?.smtp && !isWithin(domainOf(address), known)
  const joined = await findProbes(sql, newlyJoined(probe.id, fleets))
  return {
    ...(await readAffectedMonitors(sql, { address, losing, namedDomains }, paging)),
    same_location_as: joined.map(({ name }) => name).sort(),
    references: concernsReferences ? references.map((reference) => reference.address) : [],
  }
}
