/**
 * What follows the commit of a batch of results, before it is acknowledged. It is outside the transaction,
 * because commits with NOTIFY wait for each other. A probe reports in order, so nothing here may keep the
 * batch from being acknowledged: a step that fails is left to a queue (step-retry-queue.ts).
 */

import type { BatchSender, Rejection } from '../../core/ingest/admission.ts'
import { type BatchRecords, entriesOf } from '../../core/ingest/step-retries.ts'
import type { PartFailure } from '../../core/operations/partial-facts.ts'
import { reportFailure } from '../../helpers/background.ts'
import { isDatabaseUnavailable } from '../../store/db/errors.ts'
import { saveStepRetries } from '../../store/ingest/step-retries.ts'
import type { DatabaseContext } from '../context.ts'
import { noteFailure } from '../queues/failing-parts.ts'
import { StepLimits } from './step-limits.ts'
import { stepsAfterIngest } from './steps.ts'

const work = 'after ingest'

/** Returns the rejected records. It throws only if the database is unavailable: the probe then resends. */
export async function afterIngest(
  context: DatabaseContext,
  probe: BatchSender,
  records: BatchRecords,
): Promise<Rejection[]> {
  const { database, logger, runtime, stepLimits = new StepLimits(runtime) } = context
  const refused: Rejection[] = []
  for (const { name, takes, run } of stepsAfterIngest) {
    if (takes.every((kind) => records[kind].length === 0)) continue
    try {
      refused.push(...(await stepLimits.run(name, async () => (await run(context, records, probe)) ?? [])))
    } catch (error) {
      reportFailure(logger, work, error, { step: name, probe: probe.id })
      await withoutHoldingUp(context, { key: name, title: `Keeping results for a retry, ${name}` }, () =>
        saveStepRetries(database.system, name, entriesOf(probe, records, takes)),
      )
    }
  }
  return refused
}

/** For work before the acknowledgement that the queue cannot repeat. If it keeps failing, it is a fault. */
export async function withoutHoldingUp(
  context: DatabaseContext,
  part: Omit<PartFailure, 'error'>,
  run: () => Promise<void>,
): Promise<void> {
  try {
    await run()
  } catch (error) {
    if (isDatabaseUnavailable(error)) throw error
    await noteFailure(context, work, { ...part, error }).catch((next: unknown) =>
      reportFailure(context.logger, work, next),
    )
  }
}
