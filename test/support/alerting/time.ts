/** Shifts the alerting engine's stored times, for tests on a database with a real clock. */
import type { EscalationProgress } from '../../../coordinator/core/alerting/inputs.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'

/**
 * Moves all of the engine's stored times back by that many seconds, except the start of an outage, which
 * notifications show. Without `customerId`, it applies to all customers.
 */
export async function passAlertTime(admin: Sql, seconds: number, customerId?: string): Promise<void> {
  const earlier = (...columns: string[]) =>
    admin.unsafe(columns.map((name) => `${name} = ${name} - interval '${seconds} s'`).join(', '))
  const whose = (column = 'customer_id') =>
    customerId === undefined ? admin`true` : admin`${admin(column)} = ${customerId}`
  await admin`update incidents
    set ${earlier('opened_at', 'down_at', 'witnessed_at', 'put_off_at', 'acknowledged_at', 'resolved_at')}
    where ${whose()}`
  await admin`update former_versions set ${earlier('until_at')} where ${whose()}`
  await admin`update findings set ${earlier('opened_at')} where escalates and ${whose()}`
  await admin`update drills set ${earlier('started_at', 'ends_at')} where ${whose()}`
  await admin`update alert_reviews set ${earlier('due_at')} where ${whose()}`
  await admin`update pages set ${earlier('created_at', 'first_due_at', 'accepted_at')}
  where ${whose()} or ${whose('about_id')}`
  await admin`update pages set ${earlier('due_at', 'claimed_until')}`
  await admin`update failed_items set ${earlier('retry_at')}`
  await admin`update destination_states set ${earlier('held_until', 'failing_since', 'failed_at')}`
  await admin`update gateway_states set ${earlier('unavailable_since')}`
  const escalations = await admin<{ subject_id: string; owner_id: string; progress: EscalationProgress }[]>`
    select subject_id, owner_id, progress from escalations where ${whose()}`
  for (const { subject_id, owner_id, progress } of escalations)
    await admin`
      update escalations set ${earlier('acknowledged_at')},
        progress = ${admin.json(shifted(progress, seconds * 1000))}
      where subject_id = ${subject_id} and owner_id = ${owner_id}`
}

/** Shifts by value, because the keys in `asked` are addresses. A 0 there is not a time. */
const shifted = (progress: EscalationProgress, ms: number): EscalationProgress =>
  JSON.parse(JSON.stringify(progress), (name, value) =>
    typeof value === 'number' && value > 0 && name !== 'step' && name !== 'round' ? value - ms : value,
  )

/** For tests that share a database: stops notifications about incidents that earlier tests left open. */
export async function dropEarlierAlerts(admin: Sql): Promise<void> {
  await admin`delete from alert_reviews`
  await admin`update escalations set is_live = false where is_live`
  await admin`update pages set state = 'cancelled' where state in ('pending', 'sending')`
  await admin`update destination_states set held_until = null`
}
