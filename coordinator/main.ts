/**
 * `npm run coordinator`: reads the settings, starts, stops on SIGTERM or SIGINT. With a command after
 * it, does only that.
 */
import { mkdirSync } from 'node:fs'
import { errorMessage, isMailscoutError } from '../common/errors.ts'
import { createLogger } from '../common/log.ts'
import { systemRuntime } from '../common/runtime.ts'
import { unreadWords } from '../common/setting-names.ts'
import { type CoordinatorOptions, type RunningCoordinator, startCoordinator } from './app.ts'
import { readCommand } from './commands.ts'
import { readCoordinatorConfig } from './config.ts'
import { outageInOneLine } from './outage-log.ts'
import { isUnheardFault } from './store/db/faults.ts'

/** Whoever waits for us to stop is given up on after this. */
const stopMsMax = 20_000

let running: RunningCoordinator | undefined
let ending = false

async function end(code: number): Promise<void> {
  if (ending) return
  ending = true
  setTimeout(() => process.exit(code === 0 ? 1 : code), stopMsMax).unref()
  await running?.stop()
  process.exit(code)
}

function fail(error: unknown): void {
  console.error(isMailscoutError(error) ? `${error.code}: ${error.message}` : error)
  void end(1)
}

process.on('uncaughtException', fail)
process.on('unhandledRejection', (error) => {
  if (!isUnheardFault(error)) fail(error)
})

try {
  const command = readCommand(process.argv.slice(2))
  // A command that is cut short has not done its work.
  for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => void end(command ? 1 : 0))
  const config = readCoordinatorConfig(process.env)
  const logger = createLogger('coordinator', config.logLevel, outageInOneLine(systemRuntime))
  for (const setting of config.unread) logger.warn(unreadWords(setting))
  for (const warning of config.network.proxies.warnings) logger.warn(warning)
  // Readable by others, because the embedded server runs as another user; the keys are in a folder of their
  // own.
  mkdirSync(config.dataDir, { recursive: true, mode: 0o755 })
  const options: CoordinatorOptions = {
    config,
    logger,
    runtime: systemRuntime,
    write: (text) => void process.stdout.write(text),
    onFatal: (error) => {
      logger.fatal({ reason: errorMessage(error) }, 'the coordinator stopped with a fatal error')
      void end(1)
    },
  }
  if (command === undefined) running = await startCoordinator(options)
  else {
    await command(options)
    void end(0)
  }
} catch (error) {
  fail(error)
}
