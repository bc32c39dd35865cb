/** The one reading of what may be wrong with the probes, for core/fleet/probe-problems. */
import { domainOf } from '../../../common/mail/headers.ts'
import { isReturnAddress } from '../../../common/wire/abilities.ts'
import type { Outcome, Reach } from '../../../common/wire/results.ts'
import { isTooOld } from '../../../common/wire/versions.ts'
import { cameBack } from '../../core/evaluation/self-checks/references.ts'
import { findImpairments } from '../../core/fleet/find-impairments.ts'
import type { ProbeFact } from '../../core/fleet/probe-fact.ts'
import type { Sql } from '../db/connection.ts'
import { readConditions } from './impairments.ts'
import { isDrained, linkStateOf, returnAddressOf } from './probes.ts'
import { listRequests } from './requests.ts'

/** `hasBlocklists`: any is switched on. Otherwise the last listings of the probes are outdated. */
export async function readProbeFacts(sql: Sql, hasBlocklists: boolean): Promise<ProbeFact[]> {
  type Derived = 'selfChecks' | 'inbox_detail' | 'abilities' | 'doctor' | 'reach'
  type Row = Omit<ProbeFact, Derived> & {
    selfChecks: { reference: string; outcome: Outcome; reached: Reach[] | null }[]
  }
  const rows = await sql<Row[]>`
    select p.id, p.name, p.region, p.asn, lower(split_part(p.return_address, '@', 2)) as return_domain,
      p.health, p.version, p.clock_offset_ms, p.rejected_by, p.monitors_held, p.needs_new_token,
      p.contradicted, p.impairments, p.impairments_seen, p.enrolment_refusal, p.link_refusal,
      p.last_seen_at as last_seen_ms,
      (p.enrolment_expires_at > now()) is true as has_valid_token,
      ${returnAddressOf(sql)} as return_address,
      coalesce(p.return_address_since, p.created_at) as return_address_since_ms,
      coalesce(p.health_at, p.created_at) as health_ms,
      greatest(p.created_at, p.connected_at, p.return_address_since,
        (select max(applied_at) from probe_mail where probe_id = p.id)) as changed_ms,
      (select monitors from probe_figures where probe_id = p.id) as monitors,
      coalesce((
        select jsonb_object_agg(kind, (extract(epoch from since) * 1000)::float8) from findings
        where monitor_id is null and reporter_id is null and destination_id is null and closed_at is null
          and probe_id = p.id and pending_seen_at is null and coalesce(unobserved_since, gone_at) is null),
        '{}') as warned_ms,
      ${isDrained(sql)} as drained, (p.recovered_at > now() - interval '10 minutes') is true as is_recovering,
      (select string_agg(tally#>>'{problem,seen,detail}', ' ')
        from domains d, jsonb_array_elements(d.tallies) tally
        where ${hasBlocklists} and d.probe_id = p.id and d.is_bad) as listings,
      (select jsonb_build_object('customer', jsonb_build_object('id', c.id, 'name', c.name),
          'per_hour', p.relay_capped->'per_hour')
        from customers c
        where c.id = (p.relay_capped->>'customer_id')::uuid and p.relay_capped_at > now() - interval '1 hour')
        as relay_cap,
      ${linkStateOf(sql)} as state, p.enrolled_at is not null as has_enrolled,
      coalesce((
        select jsonb_agg(
          jsonb_build_object('reference', t.reference, 'outcome', t.outcome, 'reached', t.reached)
          order by t.id desc)
        from (
          select id, reference, outcome, reached from control_trips
          where probe_id = p.id and outcome <> 'not_run'
          order by id desc limit 20) t), '[]') as "selfChecks",
      coalesce((
        select jsonb_object_agg(domain, (extract(epoch from returned_at) * 1000)::float8) from probe_proofs
        where probe_id = p.id and control), '{}') as returned_ms
    from probes p
    where p.retired_at is null
    order by p.region, p.name`
  const [conditions, doctors, reaches] = await Promise.all([
    readConditions(sql),
    listRequests(sql, 'doctor'),
    listRequests(sql, 'reach'),
  ])
  const impairments = findImpairments(conditions)
  const requestsOf = ({ id, changed_ms, return_address }: Omit<Row, 'selfChecks'>) => {
    const doctor = doctors.find(({ probe_id }) => probe_id === id)
    const sinceMs = Math.max(changed_ms, (doctor?.created_at ?? 0) - 1)
    const reach = reaches.find(
      ({ params, created_at }) => params.address === return_address && created_at >= sinceMs,
    )
    return { doctor, reach: reach && { ...reach, from: reach.probe_name } }
  }
  return rows.map(({ selfChecks, ...row }) => ({
    ...row,
    ...requestsOf(row),
    // Its session was with the coordinator's previous version, however recently it was seen.
    state: row.state === 'connected' && isTooOld(row.version) ? 'lost' : row.state,
    return_domain:
      row.return_domain !== null && isReturnAddress(row.return_domain) ? row.return_domain : null,
    abilities: row.health?.abilities ?? null,
    impairments: [...new Set([...(impairments.get(row.id) ?? []), ...row.impairments])],
    inbox_detail: row.health?.inbox_detail ?? '',
    forward_mailbox_problem: row.health?.forward_mailbox_problem,
    peer_checks: row.health?.peer_checks,
    selfChecks: selfChecks.map((selfCheck) => ({
      ...selfCheck,
      domain: domainOf(selfCheck.reference),
      returned: cameBack(selfCheck.outcome),
    })),
  }))
}
