/** The end of each queue that has work in it. */
const lasts = new Map<object, Promise<void>>()

/** Does the work after all that was given before for the same `queue`, however that ended. */
export function inTurn(queue: object, work: () => Promise<void>): Promise<void> {
  const turn = Promise.resolve(lasts.get(queue))
    .then(work, work)
    .finally(() => {
      if (lasts.get(queue) === turn) lasts.delete(queue)
    })
  lasts.set(queue, turn)
  return turn
}
