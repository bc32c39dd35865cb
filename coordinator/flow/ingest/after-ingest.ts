/**
 * What follows the commit of a batch of results, before it is acknowledged. It is outside the transaction,
 * because commits with NOTIFY wait for each other. If it fails, the probe resends the batch.
 */
import type { ResultBatch } from '../../../common/wire/documents.ts'
import type { BatchSender, Rejection } from '../../core/ingest/admission.ts'
import { suggestsWarning } from '../../core/warnings/kinds.ts'
import { announceAll, announceResults } from '../../store/db/announce.ts'
import type { OfMonitor } from '../../store/db/batch.ts'
import type { AdmittedResult } from '../../store/history/compact-form.ts'
import { deleteMissingMessages } from '../../store/loss/messages.ts'
import { requestLossReviews } from '../../store/loss/states.ts'
import { requestReviews } from '../../store/warnings/reviews.ts'
import type { DatabaseContext } from '../context.ts'
import { noteRelayCaps } from '../fleet/relay-caps.ts'
import { noteJunkReturns } from '../monitors/junk-returns.ts'
import { ingestRouteTests } from '../monitors/route-tests.ts'

type Stored = {
  /** `target_domain` is null for a result of an earlier target. */
  admitted: (AdmittedResult & { target_domain: string | null })[]
  lates: (OfMonitor & Parameters<typeof deleteMissingMessages>[1][number])[]
  overdues: readonly OfMonitor[]
}

/** Returns the rejected records. */
export async function afterIngest(
  context: DatabaseContext,
  probe: BatchSender,
  batch: ResultBatch,
  { admitted, lates, overdues }: Stored,
): Promise<Rejection[]> {
  const { system } = context.database
  await announceResults(system, admitted)
  await announceAll(
    system,
    'live',
    overdues.map(({ customer_id, monitor_id: id }) => ({ kind: 'monitor', customer_id, id })),
  )
  const ofPresentTarget = admitted.filter(({ target_domain }) => target_domain !== null)
  await noteJunkReturns(context, probe, ofPresentTarget)
  await noteRelayCaps(context, probe.id, admitted)
  await requestLossReviews(system, [
    ...ofPresentTarget.filter(({ outcome }) => outcome === 'timeout'),
    ...lates,
  ])
  // After the request, which waits for any review that has not seen these replies.
  await deleteMissingMessages(system, lates)
  // Must follow `noteJunkReturns`, because the review reads what it stores.
  const suspected = ofPresentTarget.filter((result) =>
    suggestsWarning(result, result.finished_at + (result.clock_offset_ms ?? 0)),
  )
  await requestReviews(system, { ifOpen: ofPresentTarget.map(({ monitor_id }) => monitor_id), suspected })
  return await ingestRouteTests(context, probe, batch)
}
