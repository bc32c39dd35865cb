/** The monitors that share a sending limit with some others (core/monitors/quotas/allowances.ts). */

import { senderOf as senderOfKind } from '../../../common/monitor-types/kinds.ts'
import { isRelayable } from '../../../common/wire/abilities.ts'
import { relayPerHourDefault } from '../../../common/wire/relay-cap.ts'
import { teamId } from '../../core/access/team.ts'
import {
  type Accounts,
  claimsOf,
  type Sender,
  type SlowingLimit,
} from '../../core/monitors/quotas/allowances.ts'
import { mailboxUseOf, type TargetNames } from '../../core/monitors/quotas/monitor-quota.ts'
import { accountKey } from '../../core/monitors/quotas/providers.ts'
import type { Part, Sql } from '../db/connection.ts'
import { listProbeAccounts } from '../fleet/probes.ts'
import { accountKeyOf, isSending, routeHosts } from './volumes.ts'

/** Only the probes that use an account can have a limit. */
export async function readProbeAccounts(sql: Sql): Promise<Accounts['probes']> {
  const perHour = sql`, coalesce((health->>'relay_per_hour')::int, ${relayPerHourDefault}) as per_hour`
  const probes = await listProbeAccounts<{ per_hour: number }>(sql, perHour)
  return probes.filter(({ relay, inbox_source }) => relay !== null || inbox_source?.kind === 'mailbox')
}

export type SenderRow = Pick<
  Sender,
  | 'id'
  | 'customer_id'
  | 'kind'
  | 'period_s'
  | 'vantages'
  | 'quorum'
  | 'probe_ids'
  | 'wanted_period_s'
  | 'slowed_by'
> & { target: TargetNames & { port?: number | undefined }; mx: readonly string[]; routes?: number }

export function senderOf({ target, mx, routes = mx.length, ...row }: SenderRow): Sender {
  const { id, customer_id, quorum, probe_ids, wanted_period_s, slowed_by } = row
  const { host, port = 25 } = target
  return {
    ...mailboxUseOf({ ...row, target }, { mx, routes }),
    id,
    customer_id,
    quorum,
    probe_ids,
    wanted_period_s,
    slowed_by,
    is_relayed: senderOfKind(row.kind) === 'probe' && isRelayable({ port, ...(host && { host }) }),
  }
}

/** The probes that test the present target of `monitors m`. */
export const assignedProbeIds = (sql: Sql): Part => sql`array(
  select probe_id from assignments a
  where a.customer_id = m.customer_id and a.monitor_id = m.id and a.withdrawn_at is null
    and a.last_slot is null and a.generation >= m.target_generation)`

/** All that use a limit of the subjects, and perhaps more. `sql` must see all customers. */
export async function readSharers(
  sql: Sql,
  subjects: readonly Sender[],
  accounts: Accounts,
): Promise<Sender[]> {
  const claims = Object.groupBy(
    subjects.flatMap((subject) => claimsOf(subject, accounts)),
    ({ holder }) => holder.kind,
  )
  const { mailbox = [], probe_account = [], relay_cap = [], forward_mailbox } = claims
  const distinct = (values: (string | undefined)[]) => [...new Set(values)].flatMap((value) => value ?? [])
  const customersOf = (some: typeof mailbox) => distinct(some.map(({ sender }) => sender.customer_id))
  const probeIds = distinct(probe_account.map(({ holder }) => holder.probe_id))
  const keys = distinct(mailbox.map(({ sender }) => accountKey(sender.address)))
  const sets = [
    mailbox.length > 0 &&
      sql`m.customer_id = any(${customersOf(mailbox)}::uuid[])
        and ${accountKeyOf(sql)} = any(${keys}::text[])`,
    relay_cap.length > 0 && sql`m.customer_id = any(${customersOf(relay_cap)}::uuid[])`,
    forward_mailbox && sql`m.kind = 'forward'`,
    probeIds.length > 0 && sql`m.counted_probes && ${probeIds}::uuid[]`,
    probeIds.length > 0 &&
      sql`m.id in (select monitor_id from assignments
        where probe_id = any(${probeIds}::uuid[]) and withdrawn_at is null and last_slot is null)`,
  ].flatMap((condition) =>
    condition ? sql`select m.customer_id, m.id from monitors m where ${condition}` : [],
  )
  if (sets.length === 0) return []
  const rows = await sql<SenderRow[]>`
    select m.id, m.customer_id, m.kind, m.target, m.period_s, m.vantages, m.quorum, m.wanted_period_s,
      m.slowed_by, ${routeHosts(sql)} as mx,
      coalesce(nullif(${assignedProbeIds(sql)}, '{}'), m.counted_probes) as probe_ids
    from (${sets.reduce((some, next) => sql`${some} union ${next}`)}) w
    join monitors m using (customer_id, id)
    where ${isSending(sql)}`
  const own = new Set(subjects.map(({ id }) => id))
  return rows.filter(({ id }) => !own.has(id)).map(senderOf)
}

/** For each of these probes: its trials that are running, and the tests that it was asked for in a day. */
export const readTrialLoads = (sql: Sql, probeIds: string[]) => sql<
  { probe_id: string; running: number; asked: number }[]
>`
  select p.id as probe_id,
    (select count(*)::int from monitors m
      where m.trials <> '{}' and m.trials->>(p.id::text) = 'running' and ${isSending(sql)}) as running,
    (select count(*)::int from jobs j join monitors m on m.customer_id = j.customer_id and m.id = j.monitor_id
      where j.probe_id = p.id and j.cause = 'test_now' and j.created_at > now() - interval '1 day'
        and ${isSending(sql)}) as asked
  from unnest(${probeIds}::uuid[]) as p (id)`

/** The limits of the operator's accounts that lengthen intervals, the worst first. */
export const listSlowingLimits = (sql: Sql): Promise<SlowingLimit[]> => sql<SlowingLimit[]>`
  select slowed_by as holder,
    (select name from probes where id = (slowed_by->>'probe_id')::uuid) as probe_name,
    count(*)::int as monitors, max(period_s) as period_s,
    (select count(*) > 1 from (select from customers where deleted_at is null and id <> ${teamId} limit 2) c)
      as has_customers
  from monitors
  where slowed_by is not null and deleted_at is null and pause is null and slowed_by->>'kind' <> 'mailbox'
  group by slowed_by order by max(period_s) desc, slowed_by`
