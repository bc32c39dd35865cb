/** Work that goes on although a part of it has thrown. Such a part fails like an item of a queue. */
import { errorMessage } from '../../../common/errors.ts'
import type { PartFailure } from '../../core/operations/partial-facts.ts'
import { reportFailure } from '../../helpers/background.ts'
import { forgetFailures, listFailedItems, saveFailure } from '../../store/queues/failures.ts'
import type { DatabaseContext } from '../context.ts'

type Context = Pick<DatabaseContext, 'database' | 'logger'>

/** `work` names it in the metric and the log. The failure expires unless it is noted again. */
export async function noteFailure(
  { database, logger }: Context,
  work: string,
  { key: item, title, error }: PartFailure,
): Promise<void> {
  reportFailure(logger, work, error, { item })
  await saveFailure(database.system, {
    queue: work,
    item,
    title,
    error: errorMessage(error),
    delaysAlerts: false,
    waitMsMax: 0,
  })
}

/** Takes all failures of one run. */
export type NoteFailures = (failures: readonly PartFailure[]) => Promise<void>

/** A process forgets only its own failures, because a part such as its disk may fail on no other. */
export function failingPartsOf(context: Context, work: string): NoteFailures {
  const { system } = context.database
  let failing: string[] | undefined
  return async (failures) => {
    const byKey = new Map(failures.map((failure) => [failure.key, failure]))
    // An earlier process may have left some.
    failing ??= await listFailedItems(system, work)
    const mended = failing.filter((key) => !byKey.has(key))
    if (mended.length > 0) await forgetFailures(system, work, mended)
    failing = [...byKey.keys()]
    for (const failure of byKey.values()) await noteFailure(context, work, failure)
  }
}
