/** The lifecycle of a coordinator process: signals, unexpected errors and the exit status. */
import { setFlagsFromString } from 'node:v8'
import { errorMessage } from '../common/errors.ts'
import { describeFailure } from '../common/host/failure.ts'
import { requireWritable } from '../common/host/folders.ts'
import type { Logger } from '../common/log.ts'
import { systemRuntime } from '../common/runtime.ts'
import { unreadText } from '../common/setting-names.ts'
import type { CoordinatorOptions } from './app.ts'
import { reportFailure, type Stop } from './background.ts'
import type { CoordinatorConfig } from './config.ts'
import { isUnhandledDriverError } from './store/db/errors.ts'

/** The process exits after this long, even if shutdown has not finished. */
const stopMsMax = 20_000

type Prepare = (config: CoordinatorConfig, logger: Logger) => CoordinatorOptions

/** `start` returns the running service, or undefined if its work is done. */
export async function runProcess(
  { isCommand }: { isCommand: boolean },
  start: (prepare: Prepare) => Promise<{ stop: Stop } | undefined>,
): Promise<void> {
  // On a large machine, V8 lets garbage grow to three times the live heap.
  setFlagsFromString('--heap-growing-percent=50')
  let running: { stop: Stop } | undefined
  let ending = false
  let log: Logger | undefined

  async function end(code: number): Promise<void> {
    if (ending) return
    ending = true
    setTimeout(() => process.exit(code === 0 ? 1 : code), stopMsMax).unref()
    await running?.stop()
    process.exit(code)
  }

  function fail(error: unknown): void {
    console.error(describeFailure(error))
    void end(1)
  }

  const prepare: Prepare = (config, logger) => {
    log = logger
    for (const setting of config.unread) logger.warn(unreadText(setting))
    for (const warning of config.network.proxies.warnings) logger.warn(warning)
    // World-readable, because the embedded PostgreSQL runs as another user. The keys have their own folder.
    if (!isCommand) requireWritable(config.dataDir, 'data', 0o755)
    return {
      config,
      logger,
      runtime: systemRuntime,
      write: (text) => void process.stdout.write(text),
      onFatal: (error) => {
        logger.fatal({ reason: errorMessage(error) }, 'the coordinator stopped with a fatal error')
        void end(1)
      },
    }
  }

  process.on('uncaughtException', fail)
  // Alerting can continue, because nothing awaits that promise and all due work is in the database.
  process.on('unhandledRejection', (error) => {
    if (isUnhandledDriverError(error)) return
    if (log === undefined || isCommand) fail(error)
    else reportFailure(log, 'unexpected error', error)
  })
  // An interrupted command has not done its work, so it exits with 1.
  for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => void end(isCommand ? 1 : 0))
  try {
    running = await start(prepare)
    if (running === undefined) void end(0)
  } catch (error) {
    fail(error)
  }
}
