/** Reads facts from several sources, so that one that throws or hangs costs only its own fact. */
import type { Runtime } from '../../../common/runtime.ts'
import { markUnread, type PartFailure } from '../../core/operations/partial-facts.ts'
import type { Database } from '../../store/db/database.ts'
import { isDatabaseUnavailable } from '../../store/db/errors.ts'
import { withTimeLimit } from '../time-limit.ts'

/** `what` follows "Reading" in a fault. */
export type Source<Context, Fact> = { what: string; read(context: Context): Fact | PromiseLike<Fact> }
export type Sources<Context, Facts> = { [Key in keyof Required<Facts>]: Source<Context, Facts[Key]> }

/** Longer than the timeouts of locks and file calls, whose errors say more. */
export const sourceMsMax = 15_000
/**
 * Sources are read one after the other, to leave the connections to alerts. A slow one is overtaken after
 * this time, because a fault opens only if it is seen at least once a minute.
 */
const headStartMs = 500

/** It throws only if the database is unavailable, which is no source's fault. */
export async function readSources<Context extends { runtime: Runtime; database: Database }, Facts>(
  sources: Sources<Context, Facts>,
  context: Context,
): Promise<{ facts: Facts; failures: PartFailure[] }> {
  const { runtime, database } = context
  const facts: Record<string, unknown> = {}
  const failures: PartFailure[] = []
  const readOne = async (key: string, { what, read }: Source<Context, unknown>) => {
    try {
      facts[key] = await withTimeLimit(runtime, sourceMsMax, read(context))
    } catch (error) {
      markUnread(facts, key, error)
      failures.push({ key: `read ${key}`, title: `Reading ${what}`, error })
    }
  }
  const readings = []
  for (const [key, source] of Object.entries<Source<Context, unknown>>(sources)) {
    const reading = readOne(key, source)
    readings.push(reading)
    await withTimeLimit(runtime, headStartMs, reading).catch(() => {})
  }
  await Promise.all(readings)
  // A single statement can lose its connection, too. If another gets through, the source is to blame.
  if (failures.some(({ error }) => isDatabaseUnavailable(error))) await database.nowMs()
  return { facts: facts as Facts, failures }
}
