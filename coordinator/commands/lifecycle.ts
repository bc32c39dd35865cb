/** The lifecycle of a coordinator process: signals, unexpected errors and the exit status. */
import { flushCompileCache } from 'node:module'
import { setFlagsFromString } from 'node:v8'
import { errorMessage } from '../../common/errors.ts'
import { describeFailure } from '../../common/host/failure.ts'
import { fileCalls } from '../../common/host/file-calls.ts'
import { requireWritable } from '../../common/host/folders.ts'
import { refuseIfHandedOver } from '../../common/host/handed-over.ts'
import { killThisProcess } from '../../common/host/kill.ts'
import type { Logger } from '../../common/log.ts'
import { sleep, systemRuntime } from '../../common/runtime.ts'
import { unreadText } from '../../common/setting-names.ts'
import type { CoordinatorOptions } from '../app.ts'
import type { CoordinatorConfig } from '../config.ts'
import { reportFailure, type Stop } from '../helpers/background.ts'
import { isUnhandledDriverError } from '../store/db/errors.ts'

/** The process exits after this long, even if shutdown has not finished. */
const stopMsMax = 20_000
const fileCallMsMax = 3_000

type Prepare = (config: CoordinatorConfig, logger: Logger) => Promise<CoordinatorOptions>

/** `process.exit` would wait for a file call that hangs. */
async function exit(code: number): Promise<void> {
  for (let waitedMs = 0; fileCalls.isBusy; waitedMs += 100) {
    if (waitedMs >= fileCallMsMax) killThisProcess()
    await sleep(systemRuntime, 100)
  }
  process.exit(code)
}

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
    setTimeout(() => void exit(code === 0 ? 1 : code), stopMsMax).unref()
    await running?.stop()
    await exit(code)
  }

  function fail(error: unknown): void {
    console.error(describeFailure(error))
    void end(1)
  }

  const prepare: Prepare = async (config, logger) => {
    log = logger
    refuseIfHandedOver(config.dataDir)
    for (const setting of config.unread) logger.warn(unreadText(setting))
    for (const warning of config.network.proxies.warnings) logger.warn(warning)
    // World-readable, because the embedded PostgreSQL runs as another user. The keys have their own folder.
    if (!isCommand) await requireWritable(config.dataDir, 'data', 0o755)
    return {
      config,
      logger,
      runtime: systemRuntime,
      ownsProcess: true,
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
    // Otherwise Node holds NODE_COMPILE_CACHE in memory until it exits, and a kill loses it.
    else flushCompileCache()
  } catch (error) {
    fail(error)
  }
}
