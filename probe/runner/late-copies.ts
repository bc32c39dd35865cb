/**
 * What timed-out tests still miss, if they wait for the test message itself rather than a responder's reply.
 * Without this, the coordinator would count their late mail as lost. A restart forgets them.
 */
import type { RoundTrip } from './round-trip-state.ts'

/** The customer's mailbox, or the probe's own inbox. */
type Destination = 'mailbox' | 'inbox'

const testsMax = 10_000

export class LateCopies {
  readonly #missing = new Map<string, Set<Destination>>()
  readonly #forwarded = new Set<string>()

  ended(testId: string, { course, ending, found, echo }: RoundTrip): void {
    if (ending?.outcome !== 'timeout') return
    const missing = new Set<Destination>()
    if (course.inMailbox && found === undefined) missing.add('mailbox')
    if ((course.inMailbox ? course.bothWays : course.acceptEcho) && echo === null) missing.add('inbox')
    if (missing.size > 0) this.#missing.set(testId, missing)
    if (course.forwarded) this.#forwarded.add(testId)
    const [oldest] = this.#missing.keys()
    if (oldest === undefined || this.#missing.size <= testsMax) return
    this.#missing.delete(oldest)
    this.#forwarded.delete(oldest)
  }

  awaitsForward(testId: string): boolean {
    return this.#forwarded.has(testId)
  }

  /** True if the test now has all that it waited for. */
  arrived(testId: string, destination: Destination): boolean {
    const missing = this.#missing.get(testId)
    missing?.delete(destination)
    return missing?.size === 0
  }
}
