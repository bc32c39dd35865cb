/** Overlaps the runs of the gate, so that the cores work for one while the others wait for mail. */
import type { Run } from './parts.ts'

/**
 * One lane takes the busy runs, one after the other, and then helps with the rest. `waitingLanes` more take
 * only those that mostly wait.
 */
export async function inLanes<T extends Pick<Run, 'isBusy'>>(
  runs: readonly T[],
  waitingLanes: number,
  start: (run: T) => Promise<void>,
): Promise<void> {
  const busy = runs.filter(({ isBusy }) => isBusy)
  const waiting = runs.filter(({ isBusy }) => !isBusy)
  const lane = async (...queues: T[][]) => {
    for (const queue of queues) for (let run = queue.shift(); run; run = queue.shift()) await start(run)
  }
  await Promise.all([lane(busy, waiting), ...Array.from({ length: waitingLanes }, () => lane(waiting))])
}
