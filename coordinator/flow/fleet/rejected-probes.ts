/** Notifies the operator, once a day, of a probe that many mail systems reject. */
import { dayMs } from '../../../common/durations.ts'
import { isRejectedWidely } from '../../core/evaluation/verdict.ts'
import { claimRejectionAlert, listRejectedProbes } from '../../store/fleet/rejected-probes.ts'
import type { DatabaseContext } from '../context.ts'
import { writeNotices } from '../notifications/write-notifications.ts'

export async function alertOfRejectedProbes(context: DatabaseContext): Promise<void> {
  const { settings, database } = context
  if (settings.operator.length === 0) return
  for (const { id, name, rejected_by } of (await listRejectedProbes(database.system)).filter(
    isRejectedWidely,
  ))
    await database.system.begin(async (sql) => {
      if (!(await claimRejectionAlert(sql, id, dayMs))) return
      const tx = { ...context, sql }
      await writeNotices(tx, null, { type: 'probe_rejected', name, rejected_by })
    })
}
