/** Returned mail that was filed as junk: stored as evidence for a finding, and logged. */
import type { Logger } from '../../../common/log.ts'
import type { ReportingProbe } from '../../core/fleet/admission.ts'
import { type Filing, filingOf } from '../../core/monitors/junk-returns.ts'
import type { Database } from '../../store/db/database.ts'
import type { AdmittedResult } from '../../store/history/compact-form.ts'
import { endJunkReturns, insertJunkReturns } from '../../store/monitors/junk-returns.ts'

/** `results`: committed ones of the monitors' present targets. They may be told again. */
export async function noteJunkReturns(
  { database, logger }: { database: Database; logger: Logger },
  probe: ReportingProbe,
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
