/** Everything that a configuration describes, read in one statement per table. */
import type { ShownDestination } from '../../../channels/stored-destination.ts'
import type { MonitorSettings } from '../../../contract/monitors/monitor-settings.ts'
import type { Identifiers } from '../../../core/access/identifiers.ts'
import type { Schedule } from '../../../core/monitors/maintenance.ts'
import type { CustomerRow } from '../../../store/access/customers.ts'
import type { ServiceLevel } from '../../../store/access/service-levels.ts'
import type { EscalationPolicyRow } from '../../../store/alerting/escalation-policies.ts'
import type { StoredSchedule } from '../../../store/alerting/schedules.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { ofCustomer, only, type Whose } from '../../../store/db/listing.ts'
import { identifierColumns, settingColumns } from '../../../store/monitors/monitor-columns.ts'
import type { EncryptedSecret } from '../../../store/monitors/secrets.ts'
import type { StatusPageRow } from '../../status-pages/store/pages.ts'

type Named = { id: string; name: string }
type Owned = Named & { customer_id: string }
export type StoredMethod = ShownDestination & { id: string; is_onboarded: boolean }

/** False if another transaction is changing this configuration. Held until the transaction ends. */
export async function tryLockConfig(sql: Sql, whose: Whose): Promise<boolean> {
  const rows = await sql<{ locked: boolean }[]>`
    select pg_try_advisory_xact_lock(hashtextextended(${`config ${whose}`}, 0)) as locked`
  return only(rows).locked
}

export const readLevels = (sql: Sql) => sql<(ServiceLevel & Named)[]>`
  select id, name, vantages, quorum, period_min_s, mode, channels, sms_per_day, monitors_max,
    preset, uptime_target_percent, team_policy_id
  from service_levels order by name`

type CustomerSetting = 'service_level' | 'country' | 'time_zone' | 'report_recipients' | keyof Identifiers

export const readCustomers = (sql: Sql, whose: Whose) =>
  sql<(Named & Pick<CustomerRow, CustomerSetting>)[]>`
    select c.id, c.name, l.name as service_level, c.country, c.time_zone, c.report_recipients, c.external_id,
      c.labels
    from customers c join service_levels l on l.id = c.service_level_id
    where ${ofCustomer(sql, whose, 'c.id')} and c.deleted_at is null order by c.name, c.id`

export async function countMonitorsOf(sql: Sql, owners: string[]): Promise<number> {
  const rows = await sql<{ count: number }[]>`
    select coalesce(sum(monitors), 0)::int8 as count from monitor_counts
    where customer_id = any(${owners}::uuid[])`
  return only(rows).count
}

/** `ids`: read only these objects. */
export async function readOwned(sql: Sql, owners: string[], ids?: string[]) {
  const isOwned = () =>
    sql`customer_id = any(${owners}::uuid[]) ${ids === undefined ? sql`` : sql`and id = any(${ids}::uuid[])`}`
  return {
    contacts: await sql<(Owned & { methods: StoredMethod[] })[]>`
      select id, customer_id, name, external_id, array(
        select jsonb_build_object('id', m.id, 'kind', m.kind, 'address', m.address, 'options', m.options,
          'is_onboarded', m.is_onboarded)
        from contact_methods m where m.customer_id = c.customer_id and m.contact_id = c.id
        order by m.id) as methods
      from contacts c where ${isOwned()} order by name, id`,
    schedules: await sql<StoredSchedule[]>`
      select id, customer_id, name, time_zone, contact_ids, rotation, start_date, handover_time, hours,
        overrides, first_turn, kept_turns
      from schedules where ${isOwned()} order by name, id`,
    escalation_policies: await sql<EscalationPolicyRow[]>`
      select id, customer_id, name, steps, repeat, repeat_until_acknowledged, remind_after_s, warnings,
        severe_warnings_by_sms, escalate_warnings, external_id
      from escalation_policies where ${isOwned()} order by name, id`,
    mail_systems: await sql<Owned[]>`
      select id, customer_id, name from mail_systems where ${isOwned()} order by name, id`,
    monitors: await sql<(Owned & MonitorSettings & { team_policy_id: string | null })[]>`
      select m.id, m.customer_id, ${settingColumns(sql)}, m.wish, m.wish->>'preset' as preset,
        ${identifierColumns(sql)}, m.team_policy_id
      from monitors m where ${isOwned()} and deleted_at is null order by name, id`,
    maintenance_windows: await sql<(Owned & { monitor_ids: string[] | null; schedule: Schedule })[]>`
      select id, customer_id, name, monitor_ids, schedule
      from maintenance_windows where ${isOwned()} and valid_until is null and server_window_id is null
      order by name, id`,
    status_pages: await sql<Omit<StatusPageRow, 'token' | 'created_at'>[]>`
      select id, customer_id, title, published, slug, host, monitors
      from status_pages where ${isOwned()} order by title, id`,
  }
}

export const readSecretsOf = (sql: Sql, owners: string[], ids: string[]) => sql<EncryptedSecret[]>`
  select customer_id, id, key_id, box from secrets
  where customer_id = any(${owners}::uuid[]) and id = any(${ids}::uuid[])`
