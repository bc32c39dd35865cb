/**
 * What a monitor's promise rests on besides its vantages: whom it can page, and which references answer its
 * probes.
 */

import { domainOf } from '../../../common/mail/headers.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import type { ChannelKind } from '../../core/alerts/channels.ts'
import { cameBack } from '../../core/fleet/probe-health.ts'
import type { TripToReference } from '../../core/promise/promise.ts'
import { teamId } from '../../core/team.ts'
import { asTeam } from '../access/team.ts'
import { disabledReason } from '../alerts/destinations.ts'
import { contactsOfStep } from '../alerts/schedules.ts'
import type { Sql } from '../db/connection.ts'

export type StoredStep = { after_s: number; phones: string[]; channels: ChannelKind[] }

/** The steps of the policies of these monitors, with the methods of their contacts; by the policy's id. */
export async function stepsOfPolicies(
  sql: Sql,
  monitors: readonly { customer_id: string; escalation_policy_id: string | null }[],
): Promise<Map<string, StoredStep[]>> {
  const policies = new Map(
    monitors.flatMap(({ customer_id, escalation_policy_id: id }) =>
      id === null ? [] : [[id, customer_id] as const],
    ),
  )
  if (policies.size === 0) return new Map()
  const methodsOfStep = sql`
    from contact_methods m
    where m.customer_id = p.customer_id
      and m.contact_id = any(${contactsOfStep(sql, sql`p.customer_id`, sql`step`)})`
  const rows = await sql<(StoredStep & { id: string })[]>`
    select p.id, (step->>'after_s')::float8 as after_s,
      array(select m.address ${methodsOfStep} and m.kind = 'sms') as phones,
      array(select distinct m.kind ${methodsOfStep} and m.kind <> 'sms'
        and ${disabledReason(sql, 'm')} is null) as channels
    from unnest(${[...policies.values()]}::uuid[], ${[...policies.keys()]}::uuid[])
      as wanted (customer_id, id)
    join escalation_policies p on p.customer_id = wanted.customer_id and p.id = wanted.id
    cross join jsonb_array_elements(p.steps) with ordinality as steps (step, place)
    order by p.id, place`
  const steps = new Map<string, StoredStep[]>([...policies.keys()].map((id) => [id, []]))
  for (const { id, ...step } of rows) steps.get(id)?.push(step)
  return steps
}

/** The same for the team's policies, of the monitors that have no policy of their own. */
export async function stepsOfTeam(
  sql: Sql,
  monitors: readonly { escalation_policy_id: string | null; effective_team_policy_id: string | null }[],
): Promise<Map<string, StoredStep[]>> {
  const wanted = monitors.flatMap(({ escalation_policy_id: own, effective_team_policy_id: id }) =>
    own === null && id !== null ? { customer_id: teamId, escalation_policy_id: id } : [],
  )
  return wanted.length === 0 ? new Map() : await asTeam(sql, () => stepsOfPolicies(sql, wanted))
}

/** Two trips to each of a few references show which of them answer. */
const tripsRead = 8

/** The newest control trips of each probe, newest first. */
export async function newestTrips(
  sql: Sql,
  probeIds: readonly string[],
): Promise<Map<string, TripToReference[]>> {
  const ids = [...new Set(probeIds)]
  if (ids.length === 0) return new Map()
  const rows = await sql<{ probe_id: string; reference: string; outcome: Outcome }[]>`
    select p.id as probe_id, t.reference, t.outcome
    from unnest(${ids}::uuid[]) as p (id)
    cross join lateral (
      select id, reference, outcome from control_trips
      where probe_id = p.id and outcome <> 'not_run'
      order by id desc limit ${tripsRead}) t
    order by t.id desc`
  const trips = Map.groupBy(rows, ({ probe_id }) => probe_id)
  return new Map(
    ids.map((id) => [
      id,
      (trips.get(id) ?? []).map(({ reference, outcome }) => ({
        reference,
        domain: domainOf(reference),
        returned: cameBack(outcome),
      })),
    ]),
  )
}
