/** The facts by which a warning to a phone is held back (core/warnings/outage-hold.ts). */
import { teamId } from '../../core/access/team.ts'
import { kindOf, warningKinds } from '../../core/warnings/kinds.ts'
import type { QueuedWarning } from '../../core/warnings/outage-hold.ts'
import type { Part, Sql } from '../db/connection.ts'
import { reportedOf } from '../incidents/reported-tests.ts'
import { type ClaimedNotification, isHeld } from '../notifications/outbox.ts'

const spanningKinds = warningKinds.filter((kind) => kindOf(kind).spansMonitors)

/** The monitors for which the warning `f` stands. */
const monitorsOf = (sql: Sql): Part => sql`array(
  select f.monitor_id
  union
  select twin.monitor_id from findings twin
  where f.kind = any(${spanningKinds}::text[]) and twin.customer_id = f.customer_id and twin.kind = f.kind
    and twin.key = f.key and twin.closed_at is null)`

function suspectedSince(sql: Sql): Part {
  const monitor = { customer_id: sql`s.customer_id`, monitor_id: sql`s.monitor_id` }
  return sql`case when f.reporter_id is null
    then (
      select min(s.decision_since) from monitor_states s
      where s.customer_id = f.customer_id and s.monitor_id = any(${monitorsOf(sql)})
        and s.decision = 'suspected')
    else (
      select min(s.decision_since) from monitor_states s
      where s.decision = 'suspected' and f.customer_id in (s.customer_id, ${teamId})
        and exists (select from ${reportedOf(sql, monitor)} where p.id = f.reporter_id offset 0)) end`
}

/** A reporter's outages are those that it has explained. The limit of a week lets an index find them. */
function outagesOf(sql: Sql, address: string): Part {
  const cause = sql`coalesce(i.cause->'for_operator', i.cause)`
  return sql`(
    select coalesce(jsonb_agg(jsonb_build_object('outcome', i.cause->'outcome', 'facts', ${cause}->'facts',
      'resolved_ms', floor(extract(epoch from i.resolved_at) * 1000),
      'is_alerted', exists (
        select from pages n
        where n.incident_id = i.id and n.address = ${address} and n.kind in ('down', 'reminder', 'past')
          and n.state = 'accepted' and n.delivery is distinct from 'failed' offset 0))), '[]')
    from (
      select * from incidents i where i.customer_id = f.customer_id and i.monitor_id = any(${monitorsOf(sql)})
      union all
      select * from incidents i
      where f.reporter_id is not null and f.customer_id in (i.customer_id, ${teamId})
        and (i.resolved_at is null or i.down_at > now() - interval '7 days')
        and ${cause}#>>'{facts,finding,host}' = f.facts->>'host') i
    where i.resolved_at is null or i.resolved_at >= least(f.opened_at, queued.at))`
}

/** A message about a server stands for its other monitors too, whose warnings may still be open. */
const stateOf = (sql: Sql, ownerId: string | null): Part => sql`case
  when coalesce(f.muted_at, f.acknowledged_at) is not null then 'over'
  when f.closed_at is null then 'open'
  when not f.notified or f.close_reason <> 'cleared' then 'over'
  when f.facts ? 'servers' and f.kind <> all(${spanningKinds}::text[]) and exists (
    select from findings other
    where other.kind = f.kind and other.closed_at is null
      and ${ownerId}::uuid in (other.customer_id, ${teamId})
      and other.facts->'servers' ?| array(select jsonb_array_elements_text(f.facts->'servers'))) then 'open'
  when f.flapping then 'dormant'
  else 'over' end`

/** The warning of the message, or all of a summary. */
export const readQueuedWarnings = (sql: Sql, { id, address, customer_id }: ClaimedNotification) =>
  sql<QueuedWarning[]>`
    select f.kind, f.urgency, f.facts, ${stateOf(sql, customer_id)} as state, queued.at as queued_ms,
      (select period_s from monitors where customer_id = f.customer_id and id = f.monitor_id) as period_s,
      ${suspectedSince(sql)} as suspected_ms, ${outagesOf(sql, address)} as outages
    from findings f cross join lateral (
      select min(created_at) as at from pages where finding_id = f.id and address = ${address}
      offset 0) queued
    where f.id = any(array(select finding_id from pages where id = ${id} or merged_into = ${id}))`

export const wasHeld = async (sql: Sql, { id }: ClaimedNotification): Promise<boolean> =>
  (await sql`select from pages where id = ${id} and ${isHeld(sql)}`).length > 0

/** For the end of a warning: whether every opening to this destination was cancelled before it was sent. */
export async function isOpeningCancelled(sql: Sql, end: ClaimedNotification): Promise<boolean> {
  const rows = await sql`
    select from pages where finding_id = ${end.finding_id} and address = ${end.address} and kind = 'warning'
    having bool_and(state = 'cancelled' and doubts = 0)`
  return rows.length > 0
}
