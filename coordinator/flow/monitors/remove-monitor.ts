import { secretsOf } from '../../../common/wire/assignment.ts'
import type { MonitorSettings } from '../../contract/monitors/monitor-settings.ts'
import type { Signature } from '../../core/access/signature.ts'
import { announce } from '../../store/db/announce.ts'
import type { Sql } from '../../store/db/connection.ts'
import { deleteMonitors, lockStatesForDeletion } from '../../store/monitors/monitors.ts'
import type { MonitorKey } from '../../store/monitors/pauses.ts'
import { deleteNamedSecrets } from '../../store/monitors/secrets.ts'
import type { DatabaseContext } from '../context.ts'
import { endOpenIncident } from '../incidents/incident.ts'

/** Ends the monitors' tests and open incidents, and deletes their passwords. The caller has locked them. */
export async function removeMonitors(
  context: DatabaseContext,
  sql: Sql,
  monitors: readonly (MonitorSettings & MonitorKey)[],
  person: Signature,
): Promise<void> {
  if (monitors.length === 0) return
  for (const down of await lockStatesForDeletion(sql, monitors))
    await endOpenIncident({ ...context, sql }, down, 'monitor_deleted', person)
  await deleteMonitors(sql, monitors)
  const secrets = monitors.flatMap((one) =>
    secretsOf(one).map((id) => ({ customer_id: one.customer_id, id })),
  )
  await deleteNamedSecrets(sql, secrets)
  await announce(sql, 'assign')
}
