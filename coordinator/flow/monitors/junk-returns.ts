/** Stores replies that landed in the spam folder as evidence for a warning, and logs them. */
import type { Logger } from '../../../common/log.ts'
import type { BatchSender } from '../../core/ingest/admission.ts'
import { type Filing, filingOf } from '../../core/monitors/junk-returns.ts'
import type { Database } from '../../store/db/database.ts'
import type { AdmittedResult } from '../../store/history/compact-form.ts'
import { endJunkReturns, insertJunkReturns } from '../../store/monitors/junk-returns.ts'

/** `results`: committed results for the monitors' current targets. The same result may be passed again. */
export async function noteJunkReturns(
  { database, logger }: { database: Database; logger: Logger },
  probe: BatchSender,
  results: readonly AdmittedResult[],
): Promise<void> {
  const { system } = database
  const filed = (how: Filing) => results.filter((result) => filingOf(result) === how)
  const ended = await endJunkReturns(system, probe.id, filed('in_place'))
  const begun = await insertJunkReturns(system, probe.id, filed('junk'))
  for (const { monitor_id } of ended)
    logger.info({ monitor: monitor_id, probe: probe.id }, 'replies no longer land in the spam folder')
  for (const { monitor_id } of begun)
    logger.warn({ monitor: monitor_id, probe: probe.id }, 'replies land in the spam folder')
}
