/**
 * Starts, supervises and stops the deliverability thread. The thread evaluates untrusted records with a large
 * library. If it crashes or hangs, only its own tasks are lost, never a round trip.
 */
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { domainCheckLimits } from '../../common/deliverability/limits.ts'
import { minuteMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import { type Runtime, sleep } from '../../common/runtime.ts'
import type { Answer, Tasks, ThreadSettings } from './tasks.ts'

/** Every task reaches its own deadline before this, unless the thread is stuck. */
export const hangMs = domainCheckLimits.ms + 20_000
/** A start costs half a second of CPU, and a running thread some 50 MiB. */
export const idleMs = 10 * minuteMs
/** Prevents a thread that always fails from being restarted for every task. */
export const restartMs = 10_000
const resourceLimits = { maxOldGenerationSizeMb: 192, maxYoungGenerationSizeMb: 16 }

export type ThreadHostOptions = {
  runtime: Runtime
  settings: ThreadSettings
  /** The probe's present return address. */
  sender: () => string
  heloName?: () => string | undefined
  logger: Logger
  /** The thread's program. */
  file?: string
}

export class ThreadHost {
  readonly #options: ThreadHostOptions
  readonly #pending = new Map<number, (output: unknown) => void>()
  readonly #stopping = new AbortController()
  #worker: Worker | undefined
  #restart: Promise<void> | undefined
  #cancelIdle = (): void => {}
  #lastId = 0
  #starts = 0

  constructor(options: ThreadHostOptions) {
    this.#options = options
  }

  get starts(): number {
    return this.#starts
  }

  /** Never rejects. Resolves with undefined if the task was lost. */
  async run<K extends keyof Tasks>(
    kind: K,
    input: Tasks[K]['input'],
  ): Promise<Tasks[K]['output'] | undefined> {
    await this.#restart
    if (this.#stopping.signal.aborted) return undefined
    this.#cancelIdle()
    const id = ++this.#lastId
    const { promise, resolve } = Promise.withResolvers<unknown>()
    this.#pending.set(id, resolve)
    const cancel = this.#options.runtime.setTimer(hangMs, () => this.#fail('it did not answer in time'))
    try {
      this.#worker ??= this.#start()
      const { sender, heloName } = this.#options
      this.#worker.postMessage({ id, kind, input, sender: sender(), heloName: heloName?.() })
    } catch (error) {
      this.#fail(errorMessage(error))
    }
    return (await promise.finally(cancel)) as Tasks[K]['output'] | undefined
  }

  stop(): void {
    this.#stopping.abort()
    this.#end()
  }

  #start(): Worker {
    const { settings, logger, file = join(import.meta.dirname, './thread.ts') } = this.#options
    const worker = new Worker(file, { workerData: settings, resourceLimits })
    const failed = (why: string) => {
      if (worker === this.#worker) this.#fail(why)
    }
    worker.on('message', (answer: Answer) => this.#answered(answer))
    worker.on('error', (error) => failed(errorMessage(error)))
    worker.on('exit', () => failed('it ended unexpectedly'))
    this.#starts += 1
    logger.debug('the deliverability thread is starting')
    return worker
  }

  #answered(answer: Answer): void {
    const { runtime, logger } = this.#options
    const resolve = this.#pending.get(answer.id)
    if (resolve === undefined) return
    this.#pending.delete(answer.id)
    if ('error' in answer) logger.error({ error: answer.error }, 'a deliverability check failed')
    resolve('error' in answer ? undefined : answer.output)
    if (this.#pending.size === 0) this.#cancelIdle = runtime.setTimer(idleMs, () => this.#end())
  }

  #fail(why: string): void {
    const { runtime, logger } = this.#options
    if (this.#worker === undefined && this.#pending.size === 0) return
    logger.error({ lost: this.#pending.size }, `the deliverability thread will be restarted: ${why}`)
    this.#end()
    this.#restart = sleep(runtime, restartMs, this.#stopping.signal).catch(() => {})
  }

  #end(): void {
    void this.#worker?.terminate()
    this.#worker = undefined
    this.#cancelIdle()
    for (const resolve of this.#pending.values()) resolve(undefined)
    this.#pending.clear()
  }
}
