/** Long lists on the thread that also sends alerts. */
import { setImmediate } from 'node:timers/promises'

/** At up to a millisecond each. */
export const itemsPerTurn = 25

/** Like `map`, but timers and I/O get a turn in between. */
export async function mapInTurns<T, R>(items: readonly T[], convert: (item: T) => R): Promise<R[]> {
  const results: R[] = []
  for (const [index, item] of items.entries()) {
    if (index > 0 && index % itemsPerTurn === 0) await setImmediate()
    results.push(convert(item))
  }
  return results
}
