/** Waiting in the lab: always for a condition, and always with a deadline. */
import { setTimeout as pause } from 'node:timers/promises'

export type Deadline = { withinMs: number; everyMs?: number }

/**
 * Calls `probe` until it returns something other than undefined or false, and returns that. Throws after
 * `withinMs`, with the last error of `probe` if there was one.
 */
export async function until<T>(
  what: string,
  probe: () => T | undefined | false | Promise<T | undefined | false>,
  { withinMs, everyMs = 100 }: Deadline,
): Promise<T> {
  const deadline = performance.now() + withinMs
  for (;;) {
    let reason: unknown
    try {
      const found = await probe()
      if (found !== undefined && found !== false) return found
    } catch (error) {
      reason = error
    }
    if (performance.now() >= deadline)
      throw new Error(`not within ${withinMs} ms: ${what}`, { cause: reason })
    await pause(everyMs)
  }
}

/** Returns two seconds before this UTC time, which may be up to six minutes away. */
export const untilJustBefore = (atMs: number) =>
  until('the next tests', () => Date.now() >= atMs - 2000, { withinMs: 360_000 })

/** Watches for `forMs` that `probe` stays false: the only way to assert that something does not happen. */
export async function never(
  what: string,
  probe: () => boolean | Promise<boolean>,
  forMs: number,
): Promise<void> {
  const end = performance.now() + forMs
  while (performance.now() < end) {
    if (await probe()) throw new Error(`happened, but should not: ${what}`)
    await pause(200)
  }
}
