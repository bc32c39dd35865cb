/** Finding out what a change would do, by doing it and rolling it back. */

class RolledBack extends Error {}

/** `transact` runs its argument in a transaction, which is rolled back when that throws. */
export async function dryRun<Tx, T>(
  transact: (work: (tx: Tx) => Promise<never>) => Promise<unknown>,
  work: (tx: Tx) => Promise<T>,
): Promise<T> {
  let result: T | undefined
  try {
    await transact(async (tx) => {
      result = await work(tx)
      throw new RolledBack()
    })
  } catch (error) {
    if (!(error instanceof RolledBack)) throw error
  }
  return result as T
}
