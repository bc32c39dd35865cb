/** The records of a batch as the steps after ingest take them, and as they wait if a step has failed. */
import type { AttemptNote, LateReturn, Overdue, RouteTest, TestResult } from '../../../common/wire/results.ts'
import type { BatchSender } from './admission.ts'

type Owned = { customer_id: string }

export type BatchRecords = {
  /** `target_domain` is null for a result of an earlier target. */
  results: readonly (TestResult & Owned & { target_domain: string | null; isTrial: boolean })[]
  lates: readonly (LateReturn & Owned)[]
  overdues: readonly (Overdue & Owned)[]
  attempts: readonly (AttemptNote & Owned)[]
  routes: readonly RouteTest[]
}

export type RecordKind = keyof BatchRecords

export type StepRetryEntry = {
  probe: BatchSender
  kind: RecordKind
  record: BatchRecords[RecordKind][number]
  /** A passed test, which a later one replaces. */
  is_routine: boolean
}

/** How many of the newest entries wait for one step, monitor and probe. Passes never push out failures. */
export const entriesMax = { routine: 3, other: 100 }

/** A step that stores something about the present target, and must not do so for an earlier one. */
export const spamFolderStep = 'spam folder'

export const entriesOf = (
  { id, region }: BatchSender,
  records: BatchRecords,
  kinds: readonly RecordKind[],
): StepRetryEntry[] =>
  kinds.flatMap((kind) =>
    records[kind].map((record) => ({
      probe: { id, region },
      kind,
      record,
      is_routine: kind === 'results' && 'outcome' in record && record.outcome === 'ok',
    })),
  )

/** One batch for each probe. */
export function batchesOf(
  entries: readonly StepRetryEntry[],
): { probe: BatchSender; records: BatchRecords }[] {
  const probes = new Map(entries.map(({ probe }) => [probe.id, probe]))
  return [...probes.values()].map((probe) => {
    const of = (kind: RecordKind) =>
      entries
        .filter((entry) => entry.probe.id === probe.id && entry.kind === kind)
        .map(({ record }) => record)
    const records = {
      results: of('results'),
      lates: of('lates'),
      overdues: of('overdues'),
      attempts: of('attempts'),
      routes: of('routes'),
    }
    return { probe, records: records as BatchRecords }
  })
}
