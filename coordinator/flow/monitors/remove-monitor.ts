import { secretsOf } from '../../../common/wire/assignment.ts'
import type { MonitorSettings } from '../../contract/monitors/monitor-settings.ts'
import type { Signature } from '../../core/access/signature.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import { deleteMonitor } from '../../store/monitors/monitors.ts'
import type { MonitorKey } from '../../store/monitors/pauses.ts'
import { deleteSecrets } from '../../store/monitors/secrets.ts'
import type { DatabaseContext } from '../context.ts'
import { endOpenIncident } from '../incidents/incident.ts'

/** Ends the monitor's tests and open incident, and deletes its password. The caller has locked its row. */
export async function removeMonitor(
  context: DatabaseContext,
  sql: Sql,
  monitor: MonitorSettings & MonitorKey,
  person: Signature,
): Promise<void> {
  const { id, customer_id } = monitor
  const tx = { ...context, sql }
  await endOpenIncident(tx, { customer_id, monitor_id: id }, 'monitor_deleted', person)
  await deleteMonitor(sql, customer_id, id)
  await deleteSecrets(sql, customer_id, secretsOf(monitor))
  await announce(tx.sql, 'assign')
}
