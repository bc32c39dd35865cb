/** A coordinator's queues and jobs, run one after the other whenever a test asks. */
import { minuteMs } from '../../../common/durations.ts'
import type { DatabaseContext } from '../../../coordinator/flow/context.ts'
import type { Job } from '../../../coordinator/flow/queues/jobs.ts'
import { declareJobs } from '../../../coordinator/process/jobs.ts'
import { declareQueues } from '../../../coordinator/process/queues.ts'
import { queueStatesOf } from '../../../coordinator/store/queues/due-rows.ts'
import { queueContextOf } from '../coordinator/all-queues.ts'
import { stepsOf } from '../coordinator/queues.ts'

/** Jobs that no alert waits for run this rarely, which halves the time of a test. */
const rarelyMs = 5 * minuteMs
const promptJobs = /reviewing assignments|reach nobody|silent monitors/
/** Only the dashboard reads what these write. */
const skippedJobs = /counting the tests/

export class Work {
  /** The queues that do nothing, as if they had a bug. */
  readonly disabled = new Set<string>()
  /** A fault opens only if every review sees it, so most stories have none. */
  isReportingFaults = false
  readonly #jobs: Job[]
  readonly #queues
  readonly #readStates
  readonly #ranMs = new Map<string, number>()

  constructor(given: DatabaseContext) {
    const context = queueContextOf(given)
    const queues = declareQueues(context)
    this.#jobs = declareJobs(
      { ...context, retentionDays: Number.POSITIVE_INFINITY, silenceMarginMs: 15 * minuteMs },
      queues,
    ).filter(({ name }) => !skippedJobs.test(name))
    this.#queues = queues.map((queue) => ({ rows: queue.rows, next: stepsOf(context, queue) }))
    this.#readStates = queueStatesOf(
      context.database.system,
      queues.map(({ rows }) => rows),
    )
  }

  async runJobs(nowMs: number): Promise<void> {
    for (const { name, everyMs, run } of this.#jobs) {
      const isPrompt =
        promptJobs.test(name) || (this.isReportingFaults && /reporting (what )?faults/.test(name))
      const waitMs = isPrompt ? everyMs : Math.max(everyMs, rarelyMs)
      if (!this.#ranMs.has(name)) this.#ranMs.set(name, nowMs)
      if (nowMs < (this.#ranMs.get(name) ?? 0) + waitMs) continue
      this.#ranMs.set(name, nowMs)
      await run()
    }
  }

  /** Returns whether anything was done. */
  async runQueues(): Promise<boolean> {
    for (let round = 0; round < 1000; round++) {
      const stateOf = await this.#readStates()
      let goesOn = false
      for (const { rows, next } of this.#queues)
        if ((stateOf(rows).lag_ms ?? -1) >= 0 && !this.disabled.has(rows.queue) && (await next()))
          goesOn = true
      if (!goesOn) return round > 0
    }
    throw new Error('the queues do not come to rest')
  }
}
