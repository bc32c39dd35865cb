/**
 * The inputs of a monitor's maximum time to alert besides its locations: who can be alerted, and which
 * reference servers reply to its probes.
 */

import { mapInTurns } from '../../../common/in-turns.ts'
import { domainOf } from '../../../common/mail/headers.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { teamId } from '../../core/access/team.ts'
import { targetIdsOf } from '../../core/alerting/escalation.ts'
import { cameBack } from '../../core/evaluation/self-checks/references.ts'
import type { ReferenceSelfCheck } from '../../core/monitors/time-to-alert/time-to-alert.ts'
import type { ChannelKind } from '../../core/notifications/channels.ts'
import { phoneError } from '../../core/notifications/sms/phone-numbers.ts'
import { asTeam } from '../access/team.ts'
import type { EscalationPolicyRow } from '../alerting/escalation-policies.ts'
import type { Sql } from '../db/connection.ts'
import { disabledReason } from '../notifications/destinations.ts'

type Reachability = { has_phone: boolean; channels: ChannelKind[] }
export type StoredStep = Reachability & { after_s: number }

function union(ids: readonly string[], reachability: ReadonlyMap<string, Reachability>): Reachability {
  let has_phone = false
  const channels = new Set<ChannelKind>()
  for (const id of ids) {
    const one = reachability.get(id)
    has_phone ||= one?.has_phone ?? false
    for (const channel of one?.channels ?? []) channels.add(channel)
  }
  return { has_phone, channels: [...channels] }
}

/** The steps of these monitors' policies, by policy id. Each contact and schedule is read only once. */
export async function stepsOfPolicies(
  sql: Sql,
  monitors: readonly { customer_id: string; escalation_policy_id: string | null }[],
): Promise<Map<string, StoredStep[]>> {
  const ids = [...new Set(monitors.flatMap(({ escalation_policy_id }) => escalation_policy_id ?? []))]
  if (ids.length === 0) return new Map()
  const owned = sql`customer_id = any(${[...new Set(monitors.map((one) => one.customer_id))]}::uuid[])`
  const policies = await sql<Pick<EscalationPolicyRow, 'id' | 'steps'>[]>`
    select id, steps from escalation_policies where ${owned} and id = any(${ids}::uuid[])`
  const named = new Set<string>()
  // One list can have 500 policies with 500 targets each.
  await mapInTurns(policies, ({ steps }) => {
    for (const step of steps) for (const id of targetIdsOf(step)) named.add(id)
  })
  const schedules = await sql<{ id: string; contact_ids: string[] }[]>`
    select id, to_jsonb(contact_ids) as contact_ids from schedules
    where ${owned} and id = any(${[...named]}::uuid[])`
  for (const { contact_ids } of schedules) for (const id of contact_ids) named.add(id)
  const contacts = await sql<{ id: string; phones: string[]; channels: ChannelKind[] }[]>`
    select contact_id as id, coalesce(array_agg(address) filter (where kind = 'sms'), '{}') as phones,
      coalesce(array_agg(distinct kind) filter (where kind <> 'sms'), '{}') as channels
    from contact_methods m
    where ${owned} and contact_id = any(${[...named]}::uuid[])
      and ${disabledReason(sql, 'm')} is null
    group by contact_id`
  const reachability = new Map<string, Reachability>()
  for (const { id, phones, channels } of contacts)
    reachability.set(id, { has_phone: phones.some((phone) => phoneError(phone) === null), channels })
  for (const { id, contact_ids } of schedules) reachability.set(id, union(contact_ids, reachability))
  const steps = new Map<string, StoredStep[]>(ids.map((id) => [id, []]))
  await mapInTurns(policies, (policy) =>
    steps.set(
      policy.id,
      policy.steps.map((step) => ({ after_s: step.after_s, ...union(targetIdsOf(step), reachability) })),
    ),
  )
  return steps
}

/** Like `stepsOfPolicies`, for the team policies of monitors that have no policy of their own. */
export async function stepsOfTeam(
  sql: Sql,
  monitors: readonly { escalation_policy_id: string | null; effective_team_policy_id: string | null }[],
): Promise<Map<string, StoredStep[]>> {
  const wanted = monitors.flatMap(({ escalation_policy_id: own, effective_team_policy_id: id }) =>
    own === null && id !== null ? { customer_id: teamId, escalation_policy_id: id } : [],
  )
  return wanted.length === 0 ? new Map() : await asTeam(sql, () => stepsOfPolicies(sql, wanted))
}

/** Two self-checks with each of a few reference servers show which of them reply. */
const selfChecksRead = 8

export async function newestSelfChecks(
  sql: Sql,
  probeIds: readonly string[],
): Promise<Map<string, ReferenceSelfCheck[]>> {
  const ids = [...new Set(probeIds)]
  if (ids.length === 0) return new Map()
  const rows = await sql<{ probe_id: string; reference: string; outcome: Outcome }[]>`
    select p.id as probe_id, t.reference, t.outcome
    from unnest(${ids}::uuid[]) as p (id)
    cross join lateral (
      select id, reference, outcome from control_trips
      where probe_id = p.id and outcome <> 'not_run'
      order by id desc limit ${selfChecksRead}) t
    order by t.id desc`
  const selfChecks = Map.groupBy(rows, ({ probe_id }) => probe_id)
  return new Map(
    ids.map((id) => [
      id,
      (selfChecks.get(id) ?? []).map(({ reference, outcome }) => ({
        reference,
        domain: domainOf(reference),
        returned: cameBack(outcome),
      })),
    ]),
  )
}
