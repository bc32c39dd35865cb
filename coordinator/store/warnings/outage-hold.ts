/** The facts by which a warning to a person is held back (core/warnings/outage-hold.ts). */
import { teamId } from '../../core/access/team.ts'
import { isPaid } from '../../core/notifications/channels.ts'
import { kindOf, warningKinds } from '../../core/warnings/kinds.ts'
import { cachedMs, type QueuedWarning } from '../../core/warnings/outage-hold.ts'
import { recheckedKinds } from '../../core/warnings/recheck.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import type { Part, Sql } from '../db/connection.ts'
import { reportedOf } from '../incidents/reported-tests.ts'
import { readMaintenanceOf } from '../monitors/maintenance.ts'
import type { ClaimedNotification } from '../notifications/outbox.ts'
import { isOpening } from './notifications.ts'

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
function outagesOf(sql: Sql, { address, customer_id, step, round }: ClaimedNotification): Part {
  const isDelivered = (to: Part) => sql`exists (
    select from pages n
    where n.incident_id = i.id and ${to} and n.kind in ('down', 'reminder', 'past')
      and n.state = 'accepted' and n.delivery is distinct from 'failed' offset 0)`
  const isHandled =
    step + round === 0
      ? sql`false`
      : sql`exists (
        select from escalations e
        where e.subject_id = i.id and e.owner_id = ${customer_id}
          and coalesce(e.acknowledged_at, i.resolved_at) is not null
          and ${isDelivered(sql`n.customer_id = e.owner_id and n.recipient <> 'operator'`)} offset 0)`
  const cause = sql`coalesce(i.cause->'for_operator', i.cause)`
  return sql`(
    select coalesce(jsonb_agg(jsonb_build_object('outcome', i.cause->'outcome', 'facts', ${cause}->'facts',
      'resolved_ms', floor(extract(epoch from i.resolved_at) * 1000),
      'is_alerted', ${isDelivered(sql`n.address = ${address}`)}, 'is_handled', ${isHandled})), '[]')
    from (
      select * from incidents i where i.customer_id = f.customer_id and i.monitor_id = any(${monitorsOf(sql)})
      union all
      select * from incidents i
      where f.reporter_id is not null and f.customer_id in (i.customer_id, ${teamId})
        and (i.resolved_at is null or i.down_at > now() - interval '7 days')
        and ${cause}#>>'{facts,finding,host}' = f.facts->>'host') i
    where i.resolved_at is null or i.resolved_at >= least(f.opened_at, queued.at)
      - (f.kind = any(${recheckedKinds}::text[]))::int * ${cachedMs} * interval '1 ms')`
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

/** `id` is that of its monitor or reporter. */
type Subject = { customer_id: string; id: string; now_ms: number }
export type QueuedRow = QueuedWarning & Subject & Pick<Warning, 'key' | 'opened_ms'>

/** The warning of the message, or all of a summary, beginning with the one whose text it has. */
export async function readQueuedWarnings(sql: Sql, notification: ClaimedNotification): Promise<QueuedRow[]> {
  const { id, address, customer_id, finding_id, channel } = notification
  const is_free = !isPaid(channel)
  const rows = await sql<Omit<QueuedRow, 'in_maintenance'>[]>`
    select f.kind, f.key, f.urgency, f.facts, ${stateOf(sql, customer_id)} as state,
      f.opened_at as opened_ms, queued.at as queued_ms,
      f.customer_id, coalesce(f.monitor_id, f.reporter_id) as id, now() as now_ms,
      (select period_s from monitors where customer_id = f.customer_id and id = f.monitor_id) as period_s,
      exists (
        select from findings
        where customer_id = f.customer_id and monitor_id = f.monitor_id and kind in ('mx', 'dnssec')
          and urgency <> 'normal' and closed_at is null) as is_domain_broken,
      ${is_free ? sql`null` : suspectedSince(sql)} as suspected_ms,
      ${is_free ? sql`'[]'::jsonb` : outagesOf(sql, notification)} as outages
    from findings f cross join lateral (
      select min(created_at) as at from pages where finding_id = f.id and address = ${address}
      offset 0) queued
    where ${isReportedBy(sql, id)} order by f.id <> ${finding_id}, f.id`
  const maintenanceOf = await readMaintenanceOf(sql, rows)
  return rows.map((row) => ({ ...row, is_free, in_maintenance: maintenanceOf(row) !== null }))
}

const isReportedBy = (sql: Sql, id: string): Part =>
  sql`f.id = any(array(select finding_id from pages where id = ${id} or merged_into = ${id}))`

/** By number, because contacts may share a phone. The operator's destinations are checked when sending. */
export async function isPhoneRemoved(sql: Sql, to: ClaimedNotification): Promise<boolean> {
  if (to.recipient === 'operator') return false
  const rows = await sql`
    select from contact_methods
    where customer_id = ${to.customer_id} and kind = ${to.channel} and address = ${to.address} limit 1`
  return rows.length === 0
}

/** Makes the warnings of a cancelled message due again, unless somebody else gets them. */
export async function markUnsent(sql: Sql, { id }: ClaimedNotification): Promise<void> {
  // Two phones may be removed at once, and the second must see the first one's cancellation.
  await sql`select from findings f where ${isReportedBy(sql, id)} order by f.id for no key update`
  await sql`
    with unsent as (
      update findings f set notified = false
      where ${isReportedBy(sql, id)} and f.notified and not f.escalates
        and not exists (select from pages where finding_id = f.id and ${isOpening(sql)})
      returning f.customer_id, f.monitor_id)
    insert into finding_reviews (customer_id, monitor_id) select * from unsent where monitor_id is not null`
}

/** For the end of a warning: whether every opening to this destination was cancelled before it was sent. */
export async function isOpeningCancelled(sql: Sql, end: ClaimedNotification): Promise<boolean> {
  const rows = await sql`
    select from pages where finding_id = ${end.finding_id} and address = ${end.address} and kind = 'warning'
    having bool_and(state = 'cancelled' and doubts = 0)`
  return rows.length > 0
}
