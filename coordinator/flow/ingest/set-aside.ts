/**
 * Stores a batch even if the database rejects some of its records. A probe resends a batch until it is
 * acknowledged, so one such record would otherwise block all its reports forever.
 */

import { errorMessage } from '../../../common/errors.ts'
import type { ResultBatch } from '../../../common/wire/documents.ts'
import type { BatchSender, Rejection } from '../../core/ingest/admission.ts'
import type { DatabaseContext } from '../context.ts'
import { ingestBatch } from './ingest.ts'

type Context = DatabaseContext & { counts: { setAside: number } }

/** Self-checks come first, because the failures that depend on them are evaluated on commit. */
const kinds = ['controls', 'results', 'overdues', 'lates', 'routes', 'attempts'] as const
type BatchRecord = NonNullable<ResultBatch[(typeof kinds)[number]]>[number]

/** Bisects a rejected batch until the bad record is isolated. A record that is stored twice counts once. */
export async function ingestOrSetAside(
  context: Context,
  probe: BatchSender,
  batch: ResultBatch,
): Promise<Rejection[]> {
  try {
    return await ingestBatch(context, probe, batch)
  } catch (error) {
    const records = kinds.flatMap<BatchRecord>((kind) => batch[kind] ?? [])
    const [first] = records
    if (!isRejectedData(error) || first === undefined) throw error
    if (records.length === 1) return [setAside(context, probe, first, error)]
    const firstHalf = records.splice(0, records.length / 2)
    const refused = await ingestOrSetAside(context, probe, partOf(batch, firstHalf))
    return [...refused, ...(await ingestOrSetAside(context, probe, partOf(batch, records)))]
  }
}

/** SQLSTATE classes: data exception, integrity constraint violation, program limit exceeded. */
const isRejectedData = (error: unknown): boolean =>
  /^(22|23|54)[0-9A-Z]{3}$/.test(String((error as { code?: unknown } | undefined)?.code))

function partOf(batch: ResultBatch, records: readonly BatchRecord[]): ResultBatch {
  const kept = kinds.map((kind) => [kind, (batch[kind] ?? []).filter((record) => records.includes(record))])
  return { ...batch, ...Object.fromEntries(kept) }
}

/** The log keeps the whole record, since the probe will delete its copy. */
function setAside(context: Context, probe: BatchSender, record: BatchRecord, error: unknown): Rejection {
  context.counts.setAside += 1
  context.logger.error(
    { probe: probe.id, record, reason: errorMessage(error) },
    'a record cannot be stored and is set aside',
  )
  const id = 'id' in record ? record.id : record.test_id
  return { id, code: 'RESULT_MALFORMED', detail: "The database rejects it; see the coordinator's log" }
}
