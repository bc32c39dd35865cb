/** What is known of each SMS gateway, by the fingerprint of its settings, and of the other accounts. */
import { causes, type Suspect, whoseFailure } from '../../core/notifications/blame.ts'
import type {
  Block,
  GatewayEvidence,
  GatewayFailures,
  GatewayName,
} from '../../core/notifications/sms/delivery.ts'
import type { Part, Sql } from '../db/connection.ts'
import { only } from '../db/listing.ts'
import type { DestinationKey } from './destinations.ts'

export type KnownGateway = GatewayName & { fingerprint: string }

const noFailures = (sql: Sql) => sql`
  failed_at = null, said = null, cause = null, is_certain = false, unavailable_since = null, rejected = '[]',
  affects_alerts = false`

/** Every accepted message comes here, so it neither writes nor locks while the account works. */
export async function noteAcceptance(sql: Sql, fingerprint: string): Promise<void> {
  await sql`
    insert into gateway_states (fingerprint, accepted_at)
    select ${fingerprint}, now()
    where not exists (
      select from gateway_states
      where fingerprint = ${fingerprint} and failed_at is null and accepted_at is not null)
    on conflict (fingerprint) do update set accepted_at = now(), ${noFailures(sql)}`
}

/** After a change of settings that its key does not show, nothing is known of the account. */
export async function forgetAccount(sql: Sql, key: string): Promise<void> {
  await sql`
    update gateway_states set ${noFailures(sql)}, accepted_at = null, delivered_at = null, blocked_at = null,
      undelivered = '[]'
    where fingerprint = ${key}`
}

type LockedState = Record<'rejected' | 'undelivered', Suspect[]> & {
  failures: GatewayFailures | null
  now_ms: number
  /** Of the destination. They are short, so that they do not reveal it. */
  hashes: Pick<Suspect, 'to' | 'owner'>
  /** No other customer has a destination on this channel. */
  is_only_owner: boolean
}

/** Locks the account's state, for a failure at this destination. */
export const lockState = async (
  sql: Sql,
  fingerprint: string,
  { customer_id, address, channel }: DestinationKey & { channel: string },
): Promise<LockedState> =>
  only(
    await sql<LockedState[]>`
      insert into gateway_states as g (fingerprint) values (${fingerprint})
      on conflict (fingerprint) do update set fingerprint = g.fingerprint
      returning ${failuresOf(sql)} as failures, rejected, undelivered, clock_timestamp() as now_ms,
        jsonb_build_object('to', hashtext(${address}) & 65535,
          'owner', hashtext(${customer_id ?? ''}) & 65535) as hashes,
        not exists (
          select from contact_methods
          where kind = ${channel} and customer_id is distinct from ${customer_id}::uuid) as is_only_owner`,
  )

export async function saveFailures(
  sql: Sql,
  fingerprint: string,
  { at_ms, said, cause, is_certain, unavailable_since_ms, affects_alerts }: GatewayFailures,
  rejected: Suspect[],
): Promise<void> {
  await sql`
    update gateway_states set failed_at = ${at_ms}, said = ${said}, cause = ${cause},
      is_certain = ${is_certain}, unavailable_since = ${unavailable_since_ms},
      affects_alerts = ${affects_alerts}, rejected = ${sql.json(rejected)}
    where fingerprint = ${fingerprint}`
}

export async function saveUndelivered(sql: Sql, fingerprint: string, suspects: Suspect[]): Promise<void> {
  await sql`update gateway_states set undelivered = ${sql.json(suspects)} where fingerprint = ${fingerprint}`
}

/** `sentMs` is by default now. */
export async function noteDelivery(sql: Sql, fingerprint: string, sentMs?: number): Promise<void> {
  const sent = sql`coalesce(${sentMs ?? null}::timestamptz, now())`
  await sql`
    update gateway_states set delivered_at = ${sent}
    where fingerprint = ${fingerprint} and (delivered_at is null or delivered_at < ${sent})`
}

export async function noteBlock(sql: Sql, fingerprint: string, { at_ms, said, cause }: Block): Promise<void> {
  await sql`
    update gateway_states set blocked_at = ${at_ms}, blocked_said = ${said}, blocked_cause = ${cause}
    where fingerprint = ${fingerprint} and (blocked_at is null or blocked_at <= ${at_ms})`
}

export async function listFailedWithinDay(sql: Sql): Promise<string[]> {
  const rows = await sql<{ fingerprint: string }[]>`
    select fingerprint from gateway_states
    where failed_at > now() - interval '24 hours'
    order by fingerprint`
  return rows.map(({ fingerprint }) => fingerprint)
}

const ms = (sql: Sql, time: Part) => sql`floor(extract(epoch from ${time}) * 1000)`

const failuresOf = (sql: Sql) => sql`
  case when g.failed_at is not null then jsonb_build_object(
    'at_ms', ${ms(sql, sql`g.failed_at`)}, 'said', g.said, 'is_certain', g.is_certain,
    'unavailable_since_ms', ${ms(sql, sql`g.unavailable_since`)},
    'cause', g.cause, 'affects_alerts', g.affects_alerts) end`

const causesOf = (whose: string): string[] => causes.filter((cause) => whoseFailure(cause) === whose)

/** In the given order. It needs a connection that sees all customers. */
export async function readGatewayEvidence(
  sql: Sql,
  gateways: readonly KnownGateway[],
): Promise<GatewayEvidence[]> {
  if (gateways.length === 0) return []
  const rows = await sql<GatewayEvidence[]>`
    select w.name, w.kind, ${failuresOf(sql)} as failures, g.accepted_at as accepted_ms,
      (select jsonb_build_object('id', id, 'at_ms', ${ms(sql, sql`created_at`)}, 'arrived', arrived,
          'is_accepted', state = 'accepted',
          'said', case when receipt->>'delivery' = 'failed' then receipt->>'said' end)
        from sms_tests
        where gateway_fingerprint = w.fingerprint and (customer_id is null or receipt ? 'cause')
          and (customer_id is null or receipt->>'cause' = any(${causesOf('account')}::text[]))
          and coalesce(receipt->>'cause', '') <> all(${causesOf('destination')}::text[])
        order by id desc limit 1) as test,
      case when g.blocked_at is not null
        then jsonb_build_object('at_ms', ${ms(sql, sql`g.blocked_at`)}, 'said', g.blocked_said,
          'cause', g.blocked_cause)
      end as blocked,
      jsonb_build_object(
        'receipt', ${ms(sql, sql`g.delivered_at`)},
        'test', (
          select ${ms(sql, sql`created_at`)} from sms_tests
          where gateway_fingerprint = w.fingerprint and arrived order by id desc limit 1),
        'answer', (
          select ${ms(sql, sql`max(accepted_at)`)} from pages
          where gateway_fingerprint = w.fingerprint and answered_at is not null and doubts = 0)) as arrivals
    from rows from (
        jsonb_to_recordset(${sql.json([...gateways])}) as (name text, kind text, fingerprint text))
      with ordinality as w (name, kind, fingerprint, place)
    left join gateway_states g using (fingerprint)
    order by w.place`
  return [...rows]
}

/** Tests from before version 0.8 have only a gateway's name. They count for its settings at the upgrade. */
export async function adoptEarlierTests(sql: Sql, gateways: readonly KnownGateway[]): Promise<void> {
  const byName = Object.fromEntries(gateways.map(({ name, fingerprint }) => [`named ${name}`, fingerprint]))
  await sql`
    update sms_tests set gateway_fingerprint = ${sql.json(byName)}::jsonb->>gateway_fingerprint
    where customer_id is null and gateway_fingerprint like 'named %'`
}
