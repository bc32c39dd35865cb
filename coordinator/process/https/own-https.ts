/** Keeps the ports open and the certificate current, in the background. Nothing waits for it. */
import type { Server } from 'node:http'
import { networkInterfaces } from 'node:os'
import { isDeepStrictEqual } from 'node:util'
import { createDnsAsker, isNegativeAnswer } from '../../../common/dns/resolver.ts'
import { minuteMs, secondMs } from '../../../common/durations.ts'
import { plainMessage } from '../../../common/host/failure.ts'
import { sleep } from '../../../common/runtime.ts'
import type { CoordinatorConfig } from '../../config.ts'
import { diagnose, type HttpsProblem } from '../../core/https/problem.ts'
import {
  type Attempt,
  lifetimeOf,
  nextAttemptMs,
  recentAttempts,
  renewalMs,
  type Validity,
} from '../../core/https/schedule.ts'
import { findingText, type HttpsStatus, isServing, problemWords } from '../../core/https/status.ts'
import type { DatabaseContext } from '../../flow/context.ts'
import type { Stop } from '../../helpers/background.ts'
import type { HttpsSettings } from '../../settings/https.ts'
import { type History, HttpsFiles, type Report, validityOf } from './files.ts'
import { type Challenge, HttpsPorts } from './ports.ts'

type Context = Pick<DatabaseContext, 'database' | 'runtime' | 'logger'>
type Config = Pick<CoordinatorConfig, 'dataDir' | 'dnsServers' | 'network'>
type Change = Pick<Report, 'problem' | 'next_ms'> & { is_busy?: true }

/** How often a closed port and, after a failure, DNS are looked at. Neither costs an attempt. */
const portCheckMs = 3 * secondMs
const checkMs = 30 * secondMs
/** A restart and the `mailscout sign-in` right after it share one attempt. */
const startMs = 30 * secondMs
const attemptMsMax = 2 * minuteMs

export class OwnHttps {
  readonly #settings: HttpsSettings
  readonly #config: Config
  readonly #context: Context
  readonly #files: HttpsFiles
  readonly #stopping = new AbortController()
  readonly #outcome = Promise.withResolvers<HttpsStatus>()
  #pause = new AbortController()
  /** Null until the files have been read. */
  #history: History | null = null
  #certificate: Validity | null = null
  /** A new certificate is used even if it cannot be saved yet. */
  #unsaved: string | null = null
  /** An attempt is wanted as soon as the budget allows. */
  #isAsked = true
  #owesAnswer = true
  #report: Report
  #written: Report | null = null

  constructor(settings: HttpsSettings, config: Config, context: Context) {
    this.#settings = settings
    this.#config = config
    this.#context = context
    this.#files = new HttpsFiles(config.dataDir, settings)
    const nothing = { certificate: null, is_listening: false, problem: null, next_ms: null }
    this.#report = { name: settings.name, ...nothing, is_busy: false, answered_ms: 0 }
  }

  get status(): HttpsStatus {
    return this.#report
  }

  /** Resolves once HTTPS works, or it is known why it does not. */
  get outcome(): Promise<HttpsStatus> {
    return this.#outcome.promise
  }

  async start(server: Server): Promise<Stop> {
    const { database, runtime, logger } = this.#context
    let sharedUntilMs = runtime.monotonicMs() + startMs
    const unlisten = await database.listen('https', () => {
      this.#isAsked ||= runtime.monotonicMs() >= sharedUntilMs
      sharedUntilMs = 0
      this.#owesAnswer = true
      this.#pause.abort()
    })
    const ports = new HttpsPorts(this.#settings, server, logger)
    const running = this.#run(ports)
    return async () => {
      this.#stopping.abort()
      this.#pause.abort()
      await running
      ports.close()
      await unlisten()
    }
  }

  async #run(ports: HttpsPorts): Promise<void> {
    const { runtime, logger } = this.#context
    let logged: string | undefined
    while (!this.#stopping.signal.aborted) {
      this.#pause = new AbortController()
      await this.#review(ports).catch((error: unknown) =>
        this.#show(ports, { problem: { code: 'storage', detail: plainMessage(error) }, next_ms: null }),
      )
      if (this.#stopping.signal.aborted) return
      this.#outcome.resolve(this.status)
      const { name, problem } = this.status
      if (problem !== null && problem.code !== logged)
        logger.warn(`${findingText(this.status, runtime.wallMs())} ${problemWords(name, problem).remedy}`)
      logged = problem?.code
      const untilNextMs = (this.status.next_ms ?? Number.POSITIVE_INFINITY) - runtime.wallMs()
      const pauseMs = Math.min(ports.isOpen.http && ports.isOpen.https ? checkMs : portCheckMs, untilNextMs)
      await sleep(runtime, Math.max(0, pauseMs), this.#pause.signal).catch(() => {})
    }
  }

  async #review(ports: HttpsPorts): Promise<void> {
    const { runtime } = this.#context
    const portProblem = await ports.open()
    let history = this.#history ?? (await this.#load(ports))
    const isDue = () => this.#nextMs(history, null) <= runtime.wallMs()
    const resolved = history.failure !== null || isDue() ? await this.#resolve() : null
    if (this.#stopping.signal.aborted) return
    if (history.failure !== null && resolved !== null && !isDeepStrictEqual(resolved, history.resolved))
      this.#isAsked = true
    if (ports.isOpen.http && this.#nextMs(history, resolved) <= runtime.wallMs()) {
      await this.#publish(ports, { problem: portProblem ?? history.failure, next_ms: null, is_busy: true })
      history = await this.#attempt(ports, history, resolved)
    }
    if (this.#unsaved !== null) await this.#files.write('certificate.pem', this.#unsaved)
    this.#unsaved = null
    const next_ms = ports.isOpen.http ? this.#nextMs(history, resolved) : null
    // Only the budget keeps a missing or old certificate waiting without a failure.
    const isWanted = this.#certificate === null || renewalMs(this.#certificate) <= runtime.wallMs()
    const held = isWanted && !isDue() ? ({ code: 'rate_limited', detail: '' } as const) : null
    await this.#publish(ports, { problem: portProblem ?? history.failure ?? held, next_ms })
  }

  async #load(ports: HttpsPorts): Promise<History> {
    this.#use(ports, await this.#files.read('certificate.pem'))
    this.#history = await this.#files.readHistory()
    return this.#history
  }

  /** Returns null if `pem` is unusable. */
  #use(ports: HttpsPorts, pem: string): Validity | null {
    const validity = validityOf(pem, this.#settings.name)
    if (validity === null) return null
    ports.present(pem)
    this.#certificate = validity
    return validity
  }

  #nextMs({ attempts, resolved: before, failure }: History, resolved: string[] | null): number {
    return nextAttemptMs({
      certificate: this.#certificate,
      attempts: recentAttempts(attempts, this.#context.runtime.wallMs()),
      is_asked: this.#isAsked,
      is_still_unknown: failure?.code === 'no_record' && before?.length === 0 && resolved?.length === 0,
    })
  }

  async #attempt(ports: HttpsPorts, before: History, resolved: string[] | null): Promise<History> {
    const { runtime, logger } = this.#context
    const earlier = recentAttempts(before.attempts, runtime.wallMs())
    const save = async (attempt: Attempt, failure: HttpsProblem | null) => {
      const history = { attempts: [...earlier, attempt], failure, resolved }
      this.#history = history
      await this.#files.write('attempts.json', JSON.stringify(history))
      return history
    }
    const { orderCertificate } = await import('./order.ts')
    const accountKey = await this.#files.read('account.pem')
    // It counts as failed until its outcome is known, so that a crash cannot undo the budget.
    const begun = await save({ at_ms: runtime.wallMs(), outcome: 'failed' }, before.failure)
    let challenge = null as Challenge | null
    const ordered = await orderCertificate({
      ...this.#settings,
      accountKey,
      saveAccountKey: (pem) => this.#files.write('account.pem', pem),
      publish(token, answer) {
        challenge = { token, answer, wasFetched: false }
        ports.challenge = challenge
      },
      proxies: this.#config.network.proxies,
      runtime,
      signal: AbortSignal.any([this.#stopping.signal, AbortSignal.timeout(attemptMsMax)]),
    })
    ports.challenge = null
    this.#isAsked = false
    const at_ms = runtime.wallMs()
    if ('pem' in ordered) {
      const validity = this.#use(ports, ordered.pem)
      if (validity === null)
        return await save(
          { at_ms, outcome: 'failed' },
          { code: 'refused', detail: 'its certificate is unusable' },
        )
      this.#unsaved = ordered.pem
      logger.info({ name: this.#settings.name, until: new Date(validity.until_ms) }, 'got a certificate')
      return await save({ at_ms, outcome: 'issued', lifetime_ms: lifetimeOf(validity) }, null)
    }
    if (this.#stopping.signal.aborted) return begun
    const sight = { resolved, interfaces: interfaceAddresses(), was_fetched: challenge?.wasFetched ?? false }
    const failure = diagnose(ordered.refusal, sight)
    const outcome = failure.code === 'unreachable' && challenge === null ? 'unreached' : 'failed'
    return await save({ at_ms, outcome, retry_after_ms: ordered.retryAfterMs }, failure)
  }

  /** Asks DNS itself, because the hosts file often maps a host's own name to loopback. */
  async #resolve(): Promise<string[] | null> {
    const { name } = this.#settings
    const ask = createDnsAsker(this.#config.dnsServers, 2 * secondMs)
    const orNone = (error: unknown) => (isNegativeAnswer(error) ? [] : Promise.reject(error))
    const queries = [ask((dns) => dns.resolve4(name)), ask((dns) => dns.resolve6(name))]
    const answers = await Promise.all(queries.map((query) => query.catch(orNone))).catch(() => null)
    return answers?.flat().sort() ?? null
  }

  #show(ports: HttpsPorts, change: Change): void {
    const nowMs = this.#context.runtime.wallMs()
    const { name, answered_ms } = this.#report
    const { is_busy = false } = change
    const answers = this.#owesAnswer && !is_busy
    if (answers) this.#owesAnswer = false
    const own = { name, certificate: this.#certificate, is_listening: ports.isOpen.https }
    this.#report = { ...own, ...change, is_busy, answered_ms: answers ? nowMs : answered_ms }
    if (isServing(this.status, nowMs)) this.#outcome.resolve(this.status)
  }

  async #publish(ports: HttpsPorts, change: Change) {
    this.#show(ports, change)
    if (isDeepStrictEqual(this.#report, this.#written)) return
    await this.#files.write('status.json', JSON.stringify(this.#report))
    this.#written = this.#report
  }
}

function interfaceAddresses(): string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address))
  } catch {
    // A sandbox may forbid the netlink socket that lists them.
    return []
  }
}
