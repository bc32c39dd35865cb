/** Schedules blocklist lookups for the probes, and notifies the operator of a listing once a day. */
import { addProbeChecks, claimListedProbes } from '../../store/domains/listed-probes.ts'
import type { DatabaseContext } from '../context.ts'
import { writeNotices } from '../notifications/write-notifications.ts'

export async function reviewListedProbes(context: DatabaseContext): Promise<void> {
  const { settings, database } = context
  if (settings.blocklists.length === 0) return
  await addProbeChecks(database.system)
  if (settings.operator.length === 0) return
  await database.system.begin(async (sql) => {
    const tx = { ...context, sql }
    for (const { name, listings } of await claimListedProbes(sql))
      await writeNotices(tx, null, { type: 'probe_listed', name, listings })
  })
}
