/**
 * Runs one password check at a time, so that a flood of sign-ins takes one of Node's four pool threads, one
 * database connection and the memory of one hash. Lanes take turns, so a full one delays others by one check.
 */
import { RateLimited } from '../../problem.ts'

const waitingPerLaneMax = 40

export class PasswordQueue {
  readonly #lanes = new Map<string, (() => void)[]>()
  #isBusy = false

  async run<T>(lane: string, work: () => Promise<T>): Promise<T> {
    if (this.#isBusy) {
      const waiting = this.#lanes.get(lane) ?? []
      if (waiting.length >= waitingPerLaneMax) throw tooManySignIns(5)
      this.#lanes.set(lane, waiting)
      await new Promise<void>((start) => waiting.push(start))
    }
    this.#isBusy = true
    try {
      return await work()
    } finally {
      this.#startNext()
    }
  }

  #startNext(): void {
    const [first] = this.#lanes
    this.#isBusy = first !== undefined
    if (first === undefined) return
    const [lane, waiting] = first
    waiting.shift()?.()
    // A Map keeps insertion order, so this moves the lane to the back.
    this.#lanes.delete(lane)
    if (waiting.length > 0) this.#lanes.set(lane, waiting)
  }
}

export const tooManySignIns = (retryAfterS: number) =>
  new RateLimited('Too many sign-ins: try again in a few seconds', retryAfterS)
