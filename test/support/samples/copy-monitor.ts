import { settingNames } from '../../../coordinator/contract/monitors/monitor-settings.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'

/** Adds copies of a monitor and its state, without assignments. Their ids sort before every UUIDv7. */
export async function copyMonitor(sql: Sql, id: string, count: number): Promise<void> {
  const columns = sql.unsafe(
    ['customer_id', 'epoch_at', 'wish', 'joined', 'reviewed_for', ...settingNames].join(', '),
  )
  await sql`
    with copies as (
      insert into monitors (id, assign_at, ${columns})
      select overlay(gen_random_uuid()::text placing '00' from 1)::uuid, null, ${columns}
      from monitors, generate_series(1, ${count}) where id = ${id}
      returning id)
    insert into monitor_states
    select copy.* from monitor_states s, copies,
      jsonb_populate_record(s, jsonb_build_object('monitor_id', copies.id)) copy
    where s.monitor_id = ${id}`
}
