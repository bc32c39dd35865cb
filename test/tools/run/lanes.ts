/** Overlaps the runs of the gate, so that the cores work for one while the others wait for mail. */
import type { Run } from './parts.ts'

/**
 * The busy runs follow one another, with `waitingLanes` of the others beside them. After the last busy run,
 * there is room for twice as many.
 */
export async function inLanes<T extends Pick<Run, 'isBusy'>>(
  runs: readonly T[],
  waitingLanes: number,
  start: (run: T) => Promise<void>,
): Promise<void> {
  const busy = runs.filter(({ isBusy }) => isBusy)
  const waiting = runs.filter(({ isBusy }) => !isBusy)
  const lane = async (queue: T[]) => {
    for (let run = queue.shift(); run !== undefined; run = queue.shift()) await start(run)
  }
  const lanesForWaiting = () => Promise.all(Array.from({ length: waitingLanes }, () => lane(waiting)))
  await Promise.all([lane(busy).then(lanesForWaiting), lanesForWaiting()])
}
