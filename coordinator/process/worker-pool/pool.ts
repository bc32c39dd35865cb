/** Runs heavy tasks in worker processes that start on demand: docs/decisions/0006-worker-processes.md. */
import { join } from 'node:path'
import { Counter } from '@prometheus-io/client'
import { Tinypool } from 'tinypool'
import { type ErrorCode, errorCodes, MailscoutError } from '../../../common/errors.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { CoordinatorConfig } from '../../config.ts'
import type { HeavyWork, Task, Turn } from '../../flow/heavy-work.ts'
import type { SetupFacts } from '../../flow/monitors/installation.ts'
import { reportFailure } from '../../helpers/background.ts'
import type { ResultMessage, TaskMessage, WorkerSettings } from './messages.ts'
import { WorkerQueue } from './queue.ts'

export const heavyTasks = new Counter({
  name: 'mailscout_heavy_tasks_total',
  help: 'Tasks for worker processes, by outcome: done, failed, timeout, crashed or busy',
  labelNames: ['task', 'outcome'],
  registers: [],
})

export type PoolOptions = CoordinatorConfig['workers'] & {
  workers: number
  settings: WorkerSettings
  /** Called when a task starts. */
  setup: () => SetupFacts
  runtime: Runtime
  logger: Logger
}

/** Longer than the one-minute interval of status page reloads and Prometheus scrapes. */
const idleMs = 90_000
/** A worker is killed this long after its deadline, so that a commit that began in time is also reported. */
const graceMsMax = 5_000
/** V8 is slow to release memory, so a worker whose heap exceeds this exits after its task. */
const keptHeapBytesMax = 128 * 2 ** 20
/** Each worker that dies as it starts cancels all waiting tasks, so this exceeds the size of a pool. */
const submissionsMax = 5

export class WorkerPool implements HeavyWork {
  readonly #options: PoolOptions
  readonly #queue: WorkerQueue
  readonly #processes: Tinypool
  #isStopped = false

  constructor(options: PoolOptions) {
    this.#options = options
    this.#queue = new WorkerQueue(options.workers, options.runtime)
    this.#processes = new Tinypool({
      filename: join(import.meta.dirname, './worker.ts'),
      runtime: 'child_process',
      serialization: 'advanced',
      execArgv: [
        `--max-old-space-size=${options.heapMb}`,
        '--max-semi-space-size=8',
        '--heap-growing-percent=50',
        '--expose-gc',
      ],
      env: options.environment as Record<string, string>,
      minThreads: 0,
      maxThreads: options.workers,
      idleTimeout: idleMs,
      maxMemoryLimitBeforeRecycle: keptHeapBytesMax,
    })
    this.#processes.on('error', (error) => {
      reportFailure(options.logger, 'worker process', error)
      // If the worker died as it started, tinypool starts no other, and its task would wait until the
      // timeout.
      this.#processes.cancelPendingTasks()
    })
  }

  async run<Input, Output>(
    turn: Turn,
    task: Task<Input, Output>,
    input: () => Input | Promise<Input>,
  ): Promise<Output> {
    const release = await this.#queue.take(turn.owner, turn.signal).catch((error: unknown) => {
      if (!turn.signal?.aborted) heavyTasks.inc({ task: turn.name, outcome: 'busy' })
      throw error
    })
    try {
      const { output, error } = await this.#send(turn, task, await input())
      heavyTasks.inc({ task: turn.name, outcome: error === undefined ? 'done' : 'failed' })
      if (error !== undefined) throw errorFrom(error)
      return output as Output
    } finally {
      release()
    }
  }

  /** Ends running tasks too. Their transactions are rolled back. */
  stop(): Promise<void> {
    this.#isStopped = true
    return this.#processes.destroy()
  }

  #refuseIfStopped(): void {
    if (this.#isStopped)
      throw new MailscoutError('NOT_READY', 'This coordinator is shutting down: retry the request')
  }

  /**
   * Resolves with null if the worker ended. A canceled task has not begun, so it is safe to submit it again.
   */
  async #submit(message: TaskMessage, signal: AbortSignal): Promise<ResultMessage | null> {
    for (let count = 0; count < submissionsMax && !this.#isStopped; count++) {
      try {
        return await this.#processes.run(message, { signal })
      } catch (error) {
        if (!(error instanceof Error && error.name === 'CancelError')) break
      }
    }
    return null
  }

  async #send<Input>(turn: Turn, task: Task<Input, unknown>, input: Input): Promise<ResultMessage> {
    const { settings, setup, timeoutMs, heapMb, runtime, logger } = this.#options
    const message: TaskMessage = {
      settings,
      setup: setup(),
      module: task.module,
      name: task.run.name,
      input,
      deadlineMs: runtime.wallMs() + timeoutMs,
    }
    this.#refuseIfStopped()
    const killing = new AbortController()
    const cancel = runtime.setTimer(timeoutMs + Math.min(timeoutMs, graceMsMax), () => killing.abort())
    const result = await this.#submit(message, killing.signal).finally(cancel)
    for (const line of result?.log ?? []) {
      const { level, time: _, part: __, msg, ...facts } = JSON.parse(line)
      logger[level as 'info'](facts, msg)
    }
    if (result !== null && !result.isLate) return result
    this.#refuseIfStopped()
    const isLate = result !== null || killing.signal.aborted
    const outcome = isLate ? 'timeout' : 'crashed'
    heavyTasks.inc({ task: turn.name, outcome })
    logger.warn({ task: turn.name, owner: turn.owner, outcome }, 'a worker process was ended')
    throw new MailscoutError(
      'RESOURCE_LIMIT',
      isLate
        ? `This took longer than ${timeoutMs / 1000} s and was stopped without changing anything: ${remedy}`
        : `The worker process ended, most likely at its memory limit of ${heapMb} MB: ${remedy}`,
    )
  }
}

const remedy = 'ask for less at once, or have the operator raise the limit'

const errorFrom = ({ code, message, stack }: NonNullable<ResultMessage['error']>): Error =>
  Object.assign(
    String(code) in errorCodes ? new MailscoutError(code as ErrorCode, message) : new Error(message),
    { code, stack },
  )
