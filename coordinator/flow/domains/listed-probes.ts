/** Schedules blocklist lookups for the probes, and notifies the operator of a listing once a day. */
import { addProbeChecks, listListedProbes } from '../../store/domains/listed-probes.ts'
import { type DatabaseContext, inTransaction } from '../context.ts'
import { notifyOperatorOnce } from '../notifications/notify-once.ts'

export async function reviewListedProbes(context: DatabaseContext): Promise<void> {
  const { settings, database } = context
  if (settings.blocklists.length === 0) return
  await addProbeChecks(database.system)
  if (settings.operator.length === 0) return
  for (const { domain_id, name, listings } of await listListedProbes(database.system))
    await inTransaction(context, (tx) =>
      notifyOperatorOnce(tx, domain_id, { type: 'probe_listed', name, listings }),
    )
}
