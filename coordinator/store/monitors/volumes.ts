/** The inputs for counting the messages that monitors generate (core/monitors/quotas). */

import { routeGoneMs } from '../../core/monitors/mail-routes.ts'
import { type MailboxUse, mailboxUseOf, type TargetNames } from '../../core/monitors/quotas/monitor-quota.ts'
import { lowestHiddenQuota, providerDomains } from '../../core/monitors/quotas/providers.ts'
import type { SendingUse } from '../../core/monitors/quotas/sending-quota.ts'
import type { Traffic } from '../../core/monitors/quotas/volume.ts'
import type { Named } from '../../core/operations/readiness/item.ts'
import type { Part, Sql } from '../db/connection.ts'
import { kindsWith, mailKindList } from './mail-kinds.ts'

/** `accountKey` of core/monitors/quotas/providers.ts, for `monitors m`. */
export const accountKeyOf = (sql: Sql): Part => sql`
  case when m.target->>'address' ilike '%.onmicrosoft.com'
      then lower(split_part(m.target->>'address', '@', 2))
    when strpos(m.target->>'address', '+') = 0 then lower(m.target->>'address')
    else lower(regexp_replace(m.target->>'address', '[+][^@]*@', '@')) end`

export const isSending = (sql: Sql): Part =>
  sql`m.kind in ${mailKindList(sql)} and m.deleted_at is null and m.pause is null`

/** The MX host of each route of `monitors m`. */
export const routeHosts = (sql: Sql): Part => sql`array(
  select mx from routes r
  where r.customer_id = m.customer_id and r.monitor_id = m.id
    and r.tested_at > now() - ${routeGoneMs} * interval '1 millisecond')`

async function readUses(sql: Sql, condition: Part): Promise<(Named & MailboxUse)[]> {
  type Row = Named & Pick<Traffic, 'kind' | 'period_s' | 'vantages'> & { target: TargetNames; mx: string[] }
  const rows = await sql<Row[]>`
    select m.id, m.name, m.kind, m.period_s, m.vantages, m.target, ${routeHosts(sql)} as mx
    from monitors m
    where ${isSending(sql)} and ${condition}
    order by m.id`
  return rows.map(({ id, name, mx, ...monitor }) => ({
    id,
    name,
    ...mailboxUseOf(monitor, { mx, routes: mx.length }),
  }))
}

export const findMailboxUse = async (
  sql: Sql,
  customerId: string,
  id: string,
): Promise<MailboxUse | undefined> =>
  (await readUses(sql, sql`m.customer_id = ${customerId} and m.id = ${id}`))[0]

/** The customer's monitors that use the quota with this key. */
export const listAccountUses = (sql: Sql, customerId: string, key: string): Promise<(Named & MailboxUse)[]> =>
  readUses(sql, sql`m.customer_id = ${customerId} and ${accountKeyOf(sql)} = ${key}`)

/** The customer's running monitors that send through its own server or service, apart from one. */
export const listSendingUses = (sql: Sql, customerId: string, exceptId: string | null) => sql<SendingUse[]>`
  select period_s, open_period_s, vantages, daily_budget, target from monitors m
  where m.customer_id = ${customerId} and ${isSending(sql)} and m.id is distinct from ${exceptId}
    and m.kind in ${kindsWith(sql, 'sender', 'customer')}`

/** Skips mailboxes that cannot be over a limit, which is nearly all of them. */
export async function listBusyMailboxes(sql: Sql): Promise<(Named & MailboxUse)[]> {
  const patterns = providerDomains.map((domain) => `%${domain}%`)
  // Per-MX checks add less than half of the lowest limit.
  const isBusy = sql`sum(86400::float8 * m.vantages / m.period_s) > ${lowestHiddenQuota / 2}`
  // A mailbox is no busier than its domain, which takes a fraction of the time to compute.
  const domain = sql`lower(split_part(m.target->>'address', '@', 2) collate "C")`
  const domains = await sql<{ name: string }[]>`
    select d.name from monitors m, lateral (select ${domain} as name) d
    where ${isSending(sql)} group by d.name having d.name like '%.onmicrosoft.com' or ${isBusy}`
  if (domains.length === 0) return []
  const busy = await sql<{ key: string }[]>`
    select key from monitors m, lateral (select ${accountKeyOf(sql)} as key) account
    where ${isSending(sql)} and ${domain} in (select unnest(${domains.map(({ name }) => name)}::text[]))
    group by key
    having key like '%.onmicrosoft.com'
      or ${isBusy} and bool_or(
        lower(concat(m.target->>'address', m.target->>'host', m.target#>>'{mailbox,host}',
          m.target#>>'{submission,host}')) like any(${patterns}::text[])
        or m.id in (select monitor_id from routes where mx like any(${patterns}::text[])))`
  if (busy.length === 0) return []
  return await readUses(sql, sql`${accountKeyOf(sql)} = any(${busy.map(({ key }) => key)}::text[])`)
}
