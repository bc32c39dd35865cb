/** Notifies the operator, once a day, of a probe that many mail systems reject. */
import { isRejectedWidely } from '../../core/evaluation/verdict.ts'
import { listRejectedProbes } from '../../store/fleet/rejected-probes.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { notifyOperatorOnce } from '../notifications/notify-once.ts'

export async function alertOfRejectedProbes(context: DatabaseContext): Promise<void> {
  if (context.settings.operator.length === 0) return
  const probes = await listRejectedProbes(context.database.system)
  for (const { id, name, rejected_by } of probes.filter(isRejectedWidely))
    await inTransaction(context, (tx) =>
      notifyOperatorOnce(tx, id, { type: 'probe_rejected', name, rejected_by }),
    )
}
