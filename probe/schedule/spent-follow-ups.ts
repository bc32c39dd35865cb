/**
 * Limits how many follow-ups keep trying an unreachable server. A follow-up is spent once its first test has
 * failed. While its server is unreachable it goes on trying, and so may notice the recovery first. But
 * thousands of them would all connect as the server returns.
 */

export const retryingPerServerMax = 10

export class SpentFollowUps {
  readonly #retrying = new Map<string, Set<string>>()
  readonly #addresses = new Map<string, string>()

  /** Call when a spent follow-up has not reached the server at this address. */
  mayRetry(address: string, testId: string): boolean {
    if (this.#addresses.has(testId)) return true
    const retrying = this.#retrying.get(address) ?? new Set()
    if (retrying.size >= retryingPerServerMax) return false
    this.#retrying.set(address, retrying.add(testId))
    this.#addresses.set(testId, address)
    return true
  }

  ended(testId: string): void {
    const address = this.#addresses.get(testId)
    if (address === undefined) return
    this.#addresses.delete(testId)
    const retrying = this.#retrying.get(address)
    retrying?.delete(testId)
    if (retrying?.size === 0) this.#retrying.delete(address)
  }
}
