/**
 * Runs tasks with limited concurrency. The customer with the fewest running tasks goes next, and no customer
 * can use the whole capacity, so one customer's slow tasks never block the others.
 */
import { FairShare } from '../../common/fair-share.ts'

export type QueueLimits = { runningMax: number; runningPerCustomerMax: number; waitingMax: number }

type Task = { customer: string; start: () => Promise<void>; drop: () => void }

export class FairQueue {
  readonly #limits: QueueLimits
  readonly #share = new FairShare<Task>()
  readonly #waiting = new Map<string, Set<Task>>()
  readonly #running = new Map<string, number>()
  #runningCount = 0

  constructor(limits: QueueLimits) {
    this.#limits = limits
  }

  /** Resolves with undefined if the task was dropped because the queue was full. */
  run<T>(customer: string, work: () => Promise<T>): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      if (this.#share.size >= this.#limits.waitingMax) {
        const displaced = this.#share.displacedBy(customer)
        if (displaced === undefined) return resolve(undefined)
        this.#remove(displaced)
        displaced.drop()
      }
      const task = { customer, start: () => work().then(resolve, reject), drop: () => resolve(undefined) }
      this.#share.add(customer, task)
      this.#waiting.set(customer, (this.#waiting.get(customer) ?? new Set()).add(task))
      this.#startNext()
    })
  }

  #startNext(): void {
    if (this.#runningCount >= this.#limits.runningMax) return
    let next: Task | undefined
    let fewest = this.#limits.runningPerCustomerMax
    for (const [customer, tasks] of this.#waiting) {
      const running = this.#running.get(customer) ?? 0
      if (running < fewest) [next, fewest] = [tasks.values().next().value, running]
    }
    if (next === undefined) return
    const { customer } = next
    this.#remove(next)
    this.#count(customer, 1)
    void next.start().then(() => {
      this.#count(customer, -1)
      this.#startNext()
    })
  }

  /** Also moves the task's customer to the end, so that customers with equal running counts take turns. */
  #remove(task: Task): void {
    const tasks = this.#waiting.get(task.customer)
    this.#share.delete(task.customer, task)
    this.#waiting.delete(task.customer)
    if (tasks?.delete(task) && tasks.size > 0) this.#waiting.set(task.customer, tasks)
  }

  #count(customer: string, change: number): void {
    const running = (this.#running.get(customer) ?? 0) + change
    if (running === 0) this.#running.delete(customer)
    else this.#running.set(customer, running)
    this.#runningCount += change
  }
}
