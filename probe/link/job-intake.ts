/** Takes jobs from the link and starts them. A job that is acknowledged here is never sent again. */
import { secondMs } from '../../common/durations.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type Job, secretsOf } from '../../common/wire/assignment.ts'
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import type { Jobs } from './jobs.ts'
import type { Secrets } from './secrets.ts'

type Options = {
  runtime: Runtime
  jobs: Jobs
  secrets: Secrets
  passwordOf: (secret: string, waitMs: number) => Promise<string>
  onJob: (job: Job, startBeforeMs: number) => void
  send: (frame: ProbeFrame) => void
}

const password = { tries: 3, waitMs: 10 * secondMs }

export class JobIntake {
  readonly #options: Options
  /** Jobs that wait for their password. */
  readonly #held = new Set<Job>()
  #taking: Promise<void> = Promise.resolve()
  #isOpen = true

  constructor(options: Options) {
    this.#options = options
  }

  /** Throws like `Jobs.accept`. Frames are handled one at a time, so calls do not overlap. */
  async take(jws: string): Promise<void> {
    if (!this.#isOpen) return
    this.#taking = this.#take(jws)
    await this.#taking
  }

  /** Starts every job that was taken. Later ones are ignored, and so are sent again in the next session. */
  async close(): Promise<void> {
    this.#isOpen = false
    await this.#taking.catch(() => {})
    for (const job of this.#held) this.#release(job)
  }

  async #take(jws: string): Promise<void> {
    const { runtime, jobs, secrets, onJob, send } = this.#options
    const { job, startBeforeMs } = await jobs.accept(jws)
    secrets.jobTaken(job)
    const [secret] = secretsOf(job.plan)
    // Other jobs are part of the maximum time to alert, which allows for no such wait.
    const mayWait = job.cause === 'test_now' && runtime.wallMs() < startBeforeMs
    if (mayWait && secret !== undefined) void this.#startWithPassword(job, secret)
    else onJob(job, startBeforeMs)
    send({ v: wireVersion, type: 'job_taken', job_id: job.id })
  }

  /**
   * A new monitor's first test arrives before its password. Waiting here uses none of the test's timeout. If
   * the password does not come, the test starts anyway, and its result says why.
   */
  async #startWithPassword(job: Job, secret: string): Promise<void> {
    this.#held.add(job)
    for (let tries = 0; tries < password.tries && this.#held.has(job); tries += 1) {
      const found = await this.#options.passwordOf(secret, password.waitMs).catch(() => null)
      if (found !== null) break
    }
    this.#release(job)
  }

  /** The job arrived in time, so its start deadline no longer applies. */
  #release(job: Job): void {
    if (this.#held.delete(job)) this.#options.onJob(job, Number.POSITIVE_INFINITY)
  }
}
