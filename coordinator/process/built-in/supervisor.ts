import { type BuiltInStatus, builtInProbeId } from '../../core/operations/built-in.ts'
import { repeat, reportFailure, type Stop } from '../../helpers/background.ts'
import { type ManageContext, systemActor } from '../../manage/actor.ts'
import { renewEnrollment } from '../../manage/fleet/probes.ts'
import type { InstallationSettings } from '../../settings/installation-settings.ts'
import { readBuiltInProbe } from '../../store/fleet/built-in-probe.ts'
import { readRootKeyRecord } from '../../store/operations/root-keys.ts'
import type { Enrollment, ProbeHost, ProbePlan, ProbeRun } from './host.ts'

type Context = ManageContext & { settings: InstallationSettings }

const jobName = 'reviewing the built-in probe'
const reviewMs = 5_000
const retryMs = { first: 2_000, max: 60_000 }
/** A probe that has run for this long was not in a crash loop. */
const steadyMs = 5 * 60_000

const enrollsAgain =
  'the built-in probe enrolls again, because its identity in DATA_DIR/probe is missing or outdated. If ' +
  'that folder was lost, so are its unsent results and its DKIM key: stop Mailscout and copy it back, or ' +
  'publish the new DKIM record'

export class BuiltInProbe {
  readonly #host: ProbeHost
  readonly #context: Context
  #status: BuiltInStatus = { state: 'starting', problem: null }
  #current: { run: ProbeRun; plan: string; isReady: boolean } | null = null
  #failure: { plan: string; count: number; retryAtMs: number } | null = null
  #reviews: Promise<void> = Promise.resolve()
  #isActive = false

  constructor(host: ProbeHost, context: Context) {
    this.#host = host
    this.#context = context
  }

  get status(): BuiltInStatus {
    return this.#status
  }

  get mailVariable(): string | null {
    return this.#host.mailVariable
  }

  /** Call this once the probe link is listening. */
  start(): Stop {
    const { settings } = this.#context
    this.#isActive = true
    void this.review()
    const unsubscribe = settings.subscribe(() => void this.review())
    const stopReviews = repeat(this.#context, jobName, reviewMs, () => this.review())
    return async () => {
      this.#isActive = false
      unsubscribe()
      await stopReviews()
      await this.#reviews
      await this.#stopRun()
    }
  }

  /** Reviews run one at a time, so that two probes never share the folder. */
  review(): Promise<void> {
    this.#reviews = this.#reviews
      .then(() => (this.#isActive ? this.#reconcile() : undefined))
      .catch((error: unknown) => reportFailure(this.#context.logger, jobName, error))
    return this.#reviews
  }

  async #reconcile(): Promise<void> {
    const { database, coordinatorId, keys, runtime, settings } = this.#context
    const row = await readBuiltInProbe(database.system, coordinatorId)
    if (row.is_retired) return await this.#standDown('retired', 'is retired, and is not started again')
    const plan: ProbePlan = { mail: settings.builtInMail, networks: settings.probeNetworks }
    // Only other networks need a restart.
    const text = JSON.stringify(plan.networks)
    const isEnrolled =
      row.public_key !== null && (await this.#host.isEnrolled({ rootX: keys.rootX, probeX: row.public_key }))
    if (this.#current?.plan === text && (isEnrolled || !this.#current.isReady)) return
    if (row.is_elsewhere && !isEnrolled)
      return await this.#standDown('elsewhere', 'is run by another coordinator on this database')
    if (this.#failure?.plan === text && runtime.monotonicMs() < this.#failure.retryAtMs) return
    // After a failure, keep showing the reason until a start succeeds.
    if (this.#failure?.plan !== text) this.#status = { state: 'starting', problem: null }
    await this.#stopRun()
    if (!isEnrolled && row.public_key !== null && this.#failure === null)
      this.#context.logger.warn(enrollsAgain)
    const enrollment = isEnrolled ? null : await this.#newEnrollment()
    this.#watch(this.#host.start(plan, enrollment), text)
  }

  /** Re-enrolls the existing row, so that the probe keeps its id and its history. */
  async #newEnrollment(): Promise<Enrollment> {
    const { database, keys } = this.#context
    const { replaced } = await readRootKeyRecord(database.system)
    const { token } = await database.system.begin((sql) =>
      renewEnrollment({ ...this.#context, sql }, systemActor, { id: builtInProbeId, reset: true }),
    )
    return { token, rootKids: [keys.rootKid, ...replaced] }
  }

  #watch(run: ProbeRun, plan: string): void {
    const { runtime, logger } = this.#context
    const current = { run, plan, isReady: false }
    const startedMs = runtime.monotonicMs()
    this.#current = current
    void run.ready.then(() => {
      current.isReady = true
      if (this.#current === current) this.#status = { state: 'running', problem: null }
    })
    void run.ended.then((problem) => {
      if (this.#current !== current) return
      this.#current = null
      const nowMs = runtime.monotonicMs()
      const count = this.#failure?.plan === plan && nowMs - startedMs < steadyMs ? this.#failure.count + 1 : 0
      this.#failure = { plan, count, retryAtMs: nowMs + Math.min(retryMs.first * 2 ** count, retryMs.max) }
      if (problem !== this.#status.problem)
        logger.error(`the built-in probe has stopped, and will be restarted: ${problem}`)
      this.#status = { state: 'failed', problem }
    })
  }

  async #standDown(state: 'retired' | 'elsewhere', why: string): Promise<void> {
    if (this.#status.state !== state) this.#context.logger.warn(`the built-in probe ${why}`)
    await this.#stopRun()
    this.#status = { state, problem: null }
  }

  async #stopRun(): Promise<void> {
    const run = this.#current?.run
    this.#current = null
    await run?.stop()
  }
}
