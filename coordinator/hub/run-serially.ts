/** The tail of each non-empty queue. */
const tails = new Map<object, Promise<void>>()

/** Runs `work` after all earlier work for the same `queue` has settled. */
export function runSerially(queue: object, work: () => Promise<void>): Promise<void> {
  const turn = Promise.resolve(tails.get(queue))
    .then(work, work)
    .finally(() => {
      if (tails.get(queue) === turn) tails.delete(queue)
    })
  tails.set(queue, turn)
  return turn
}
