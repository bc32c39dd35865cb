/** Work that runs at an interval, because it has no due rows. It fails like an item of a queue. */
import { errorMessage } from '../../../common/errors.ts'
import { afterJobEvent, hangsAfterMs, type JobEvent, workingJob } from '../../core/operations/job-watch.ts'
import type { GuardProblem, Problem } from '../../core/operations/self-monitoring.ts'
import { repeat, type Stop } from '../../helpers/background.ts'
import { isDatabaseUnavailable } from '../../store/db/errors.ts'
import { forgetFailures, saveFailure, wholeQueue } from '../../store/queues/failures.ts'
import type { DatabaseContext } from '../context.ts'

/** What a run returns if it has left the work to another coordinator, and has not seen it completed. */
export const notCompleted = Symbol('not completed')

export type Job = {
  /** For the metric and the log. With a capital, it is what the operator reads in a fault. */
  name: string
  everyMs: number
  /** A run that may take minutes calls `onProgress`, to show that it does not hang. */
  run(onProgress?: () => void): Promise<unknown>
  /** For a job that reports the failures of others: the cause in MAILSCOUT DOWN if it stops completing. */
  ifStopped?: GuardProblem
}

export class SupervisedJob {
  readonly #context: DatabaseContext
  readonly #job: Job
  /** An earlier process may have left a failure. */
  #mayHaveFailed = true
  #watch = workingJob

  constructor(context: DatabaseContext, job: Job) {
    this.#context = context
    this.#job = job
  }

  /** For the watchdog. */
  get problem(): Problem | null {
    const kind = this.#job.ifStopped
    const since_ms = this.#watch.stopped_ms
    return kind === undefined || since_ms === null ? null : { kind, since_ms }
  }

  start(): Stop {
    return repeat(this.#context, this.#job.name, this.#job.everyMs, () => this.runOnce())
  }

  async runOnce(): Promise<void> {
    try {
      if ((await this.#runWatched()) === notCompleted) return this.#note('missed')
    } catch (error) {
      this.#note('missed')
      if (!isDatabaseUnavailable(error)) await this.#saveFailure(error)
      throw error
    }
    this.#note('completed')
    if (this.#mayHaveFailed) await forgetFailures(this.#context.database.system, this.#job.name, [wholeQueue])
    this.#mayHaveFailed = false
  }

  async #runWatched(): Promise<unknown> {
    let cancel = () => {}
    const restartTimer = () => {
      cancel()
      cancel = this.#context.runtime.setTimer(hangsAfterMs, () => {
        this.#note('hangs')
        // In case that a database outage has excused it this time.
        restartTimer()
      })
    }
    restartTimer()
    try {
      return await this.#job.run(restartTimer)
    } finally {
      cancel()
    }
  }

  #note(event: JobEvent): void {
    const { database, runtime } = this.#context
    // The watchdog reports the database itself, and its MAILSCOUT UP must not wait for the next run.
    if (event !== 'completed' && database.problem() !== null) return
    this.#watch = afterJobEvent(this.#watch, event, runtime.monotonicMs())
  }

  async #saveFailure(error: unknown): Promise<void> {
    const { name, everyMs } = this.#job
    this.#mayHaveFailed = true
    await saveFailure(this.#context.database.system, {
      queue: name,
      item: wholeQueue,
      title: name.charAt(0).toUpperCase() + name.slice(1),
      error: errorMessage(error),
      delaysAlerts: false,
      waitMsMax: everyMs,
    })
  }
}
