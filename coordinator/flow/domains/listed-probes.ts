import { addProbeChecks } from '../../store/domains/listed-probes.ts'
import type { DatabaseContext } from '../context.ts'

/** Schedules blocklist lookups for the probes that have none yet. */
export async function reviewListedProbes({ settings, database }: DatabaseContext): Promise<void> {
  if (settings.blocklists.length > 0) await addProbeChecks(database.system)
}
