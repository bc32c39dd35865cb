/**
 * What follows the commit of a batch of results, before it is acknowledged. It is outside the transaction,
 * because commits with NOTIFY wait for each other. If it fails, the probe resends the batch.
 */
import type { ResultBatch } from '../../../common/wire/documents.ts'
import type { BatchSender, Rejection } from '../../core/ingest/admission.ts'
import { suggestsWarning } from '../../core/warnings/kinds.ts'
import { announce, announceAll, announceResults } from '../../store/db/announce.ts'
import type { OfMonitor } from '../../store/db/batch.ts'
import { wakeForTrials } from '../../store/fleet/track-records.ts'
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
  admitted: (AdmittedResult & { target_domain: string | null; isTrial: boolean })[]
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
  const tried = admitted.flatMap(({ isTrial, monitor_id }) => (isTrial ? monitor_id : []))
  if ((await wakeForTrials(system, tried)) > 0) await announce(system, 'assign')
  const ofPresentTarget = admitted.filter(({ target_domain, isTrial }) => target_domain !== null && !isTrial)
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
