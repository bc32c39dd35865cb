/** The tail of each non-empty queue. */
const lasts = new Map<object, Promise<void>>()

/** Runs `work` after all earlier work for the same `queue` has settled. */
export function inTurn(queue: object, work: () => Promise<void>): Promise<void> {
  const turn = Promise.resolve(lasts.get(queue))
    .then(work, work)
    .finally(() => {
      if (lasts.get(queue) === turn) lasts.delete(queue)
    })
  lasts.set(queue, turn)
  return turn
}
