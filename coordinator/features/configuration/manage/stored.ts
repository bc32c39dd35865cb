/** The stored configuration, in the form in which it is compared and exported. */
import { isoTime } from '../../../../common/durations.ts'
import { secretsOf } from '../../../../common/wire/assignment.ts'
import type { MonitorSettings } from '../../../contract/monitors/monitor-settings.ts'
import type { Tx } from '../../../manage/actor.ts'
import type { Sql } from '../../../store/db/connection.ts'
import type { Whose } from '../../../store/db/listing.ts'
import { type Fields, type List, nameField, type Stored } from '../core/entries.ts'
import { currentOverrides } from '../core/overrides.ts'
import { readCustomers, readLevels, readOwned, readSecretsOf, type StoredMethod } from '../store/snapshot.ts'

const entriesOf = (list: List, rows: readonly (Fields & { id: string; customer_id?: string })[]): Stored[] =>
  rows.map(({ id, customer_id = null, ...fields }) => ({
    list,
    owner: customer_id,
    id,
    name: String(fields[nameField(list)]),
    fields,
  }))

/** The service levels, and the customers that `whose` may see. */
export const loadUnowned = async (sql: Sql, whose: Whose): Promise<Stored[]> => [
  ...entriesOf('service_levels', await readLevels(sql)),
  ...entriesOf('customers', await readCustomers(sql, whose)),
]

/** Maintenance that is over, or whose monitors are all deleted, is history and not configuration. */
export async function loadOwned(
  sql: Sql,
  owners: string[],
  nowMs: number,
  ids?: string[],
): Promise<Stored[]> {
  const { maintenance_windows, ...lists } = await readOwned(sql, owners, ids)
  const monitorIds = new Set(lists.monitors.map(({ id }) => id))
  const windows = maintenance_windows
    .filter(({ schedule }) => schedule.kind === 'weekly' || schedule.ends_ms > nowMs)
    .map(({ schedule, monitor_ids, ...window }) => ({
      ...window,
      monitor_ids: monitor_ids?.filter((id) => monitorIds.has(id)) ?? null,
      ...(schedule.kind === 'weekly'
        ? { weekly: schedule.weekly }
        : { starts_at: isoTime(schedule.starts_ms), ends_at: isoTime(schedule.ends_ms) }),
    }))
    .filter(({ monitor_ids }) => monitor_ids?.length !== 0)
  const schedules = lists.schedules.map((one) => ({
    ...one,
    overrides: currentOverrides(one.overrides, nowMs),
    kept_turns: currentOverrides(one.kept_turns, nowMs),
  }))
  const status_pages = lists.status_pages.map((page) => ({
    ...page,
    monitors: page.monitors.filter(({ monitor_id }) => monitorIds.has(monitor_id)),
  }))
  return Object.entries({ ...lists, schedules, status_pages, maintenance_windows: windows }).flatMap(
    ([list, rows]) => entriesOf(list as List, rows),
  )
}

/** Returns a decrypted secret, undefined if there is none, or null if its key is missing. */
export type OpenSecret = (id: string) => string | null | undefined

function secretIdsOf({ list, fields }: Stored): string[] {
  if (list === 'monitors') return secretsOf(fields as MonitorSettings)
  return list === 'contacts' ? (fields.methods as StoredMethod[]).map(({ id }) => id) : []
}

export async function loadSecrets({ sql, secretKeys }: Tx, stored: readonly Stored[]): Promise<OpenSecret> {
  const ids = stored.flatMap(secretIdsOf)
  const owners = [...new Set(stored.flatMap(({ owner }) => owner ?? []))]
  const rows = ids.length === 0 ? [] : await readSecretsOf(sql, owners, ids)
  const secrets = new Map(rows.map((secret) => [secret.id, secret]))
  if (secrets.size === 0) return () => undefined
  const keys = secretKeys()
  return (id) => {
    const secret = secrets.get(id)
    return secret && (keys.ids.includes(secret.key_id) ? keys.decrypt(secret) : null)
  }
}
