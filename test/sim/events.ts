/** The simulator's event queue, ordered by time and then by insertion. Times are true time in ms. */

type Event = { atMs: number; order: number; run: () => void }

/** Resolves after all pending promise callbacks have run, without using a timer. */
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

const before = (a: Event, b: Event): boolean => a.atMs < b.atMs || (a.atMs === b.atMs && a.order < b.order)

export class Events {
  #nowMs: number
  #made = 0
  #isUnsettled = false
  readonly #heap: Event[] = []

  constructor(startMs: number) {
    this.#nowMs = startMs
  }

  get nowMs(): number {
    return this.#nowMs
  }

  /** The number of events scheduled so far, as a measure of a run's work. */
  get made(): number {
    return this.#made
  }

  at(atMs: number, run: () => void): void {
    const heap = this.#heap
    const event = { atMs: Math.max(this.#nowMs, Math.ceil(atMs)), order: ++this.#made, run }
    let index = heap.push(event) - 1
    while (index > 0) {
      const parentIndex = (index - 1) >> 1
      const parent = heap[parentIndex]
      if (parent === undefined || before(parent, event)) break
      heap[index] = parent
      index = parentIndex
    }
    heap[index] = event
  }

  after(delayMs: number, run: () => void): void {
    this.at(this.#nowMs + delayMs, run)
  }

  /** Runs events up to `endMs`, or until `stop` returns true after an event. Returns true if stopped. */
  run(endMs: number, stop: () => boolean = () => false): boolean {
    for (let next = this.#heap[0]; next !== undefined && next.atMs <= endMs; next = this.#heap[0]) {
      this.#removeFirst()
      this.#nowMs = next.atMs
      next.run()
      if (stop()) return true
    }
    this.#nowMs = endMs
    return false
  }

  /** Marks that the current event started promises, which must settle before time advances. */
  unsettled(): void {
    this.#isUnsettled = true
  }

  /**
   * Like `run`, for events that start promises. Promises wait only for events, so one turn of the event loop
   * settles them all.
   */
  async runSettling(endMs: number, stop: () => boolean = () => false): Promise<boolean> {
    for (let next = this.#heap[0]; next !== undefined && next.atMs <= endMs; next = this.#heap[0]) {
      this.#removeFirst()
      this.#nowMs = next.atMs
      next.run()
      if (this.#isUnsettled) {
        this.#isUnsettled = false
        await turn()
      }
      if (stop()) return true
    }
    this.#nowMs = endMs
    return false
  }

  /** Jumps to `toMs` and discards all pending events. The caller accounts for the skipped period. */
  skip(toMs: number): void {
    this.#heap.length = 0
    this.#nowMs = toMs
  }

  #removeFirst(): void {
    const heap = this.#heap
    const last = heap.pop()
    if (last === undefined || heap.length === 0) return
    let index = 0
    for (;;) {
      const left = heap[2 * index + 1]
      const right = heap[2 * index + 2]
      const child =
        right !== undefined && left !== undefined && before(right, left) ? 2 * index + 2 : 2 * index + 1
      const next = heap[child]
      if (next === undefined || before(last, next)) break
      heap[index] = next
      index = child
    }
    heap[index] = last
  }
}

/** Resolves synchronously within the event, so that simulated time need not wait for promises. */
export function atEvent<T>(when: (done: (value: T) => void) => void): PromiseLike<T> {
  const settling = {
    // biome-ignore lint/suspicious/noThenProperty: being a promise of the simulated time is the purpose
    then: (done: (value: T) => void) => {
      when(done)
      return settling
    },
  }
  return settling as unknown as PromiseLike<T>
}
