/**
 * The lifetime of one probe process. It may crash before or after any durable write, and between a write and
 * the action that follows it.
 */

/**
 * The statements of its transactions (named as in the journal and the spool), the points after a commit, and
 * the points where data leaves the machine.
 */
export const crashPoints = [
  'begin',
  'save',
  'end',
  'put',
  'markReturned',
  'saveSequence',
  'dropSequence',
  'commit',
  // Committed but not yet acted on: a test begun but not sent, a response saved, a test ended but not
  // reported, a late reply recorded.
  'begun',
  'saved',
  'ended',
  'noted',
  // Handed to the mail server, whose response is never read.
  'sent',
  'job taken',
  'recorded',
  'acknowledged',
  'settled',
] as const
export type CrashPoint = (typeof crashPoints)[number]

/** Aborts whatever a process was doing when it crashed. Production code does not know this class. */
export class Died extends Error {}

export class Life {
  #isOver = false
  readonly #dies: (point: CrashPoint) => boolean

  constructor(dies: (point: CrashPoint) => boolean) {
    this.#dies = dies
  }

  get isOver(): boolean {
    return this.#isOver
  }

  end(): void {
    this.#isOver = true
  }

  /** A possible crash point. Always throws once the process has crashed. */
  pass(point: CrashPoint): void {
    if (!this.#isOver && this.#dies(point)) this.#isOver = true
    if (this.#isOver) throw new Died(point)
  }

  /** Runs work triggered from outside. Returns false if the process crashed. */
  live(work: () => void): boolean {
    try {
      work()
    } catch (error) {
      if (!(error instanceof Died)) throw error
    }
    return !this.#isOver
  }
}
