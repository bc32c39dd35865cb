/** `mailscout probe`: reads the settings and starts; stops on SIGTERM, SIGINT or an unexpected error. */
import { flushCompileCache } from 'node:module'
import { errorMessage, isMailscoutError } from '../common/errors.ts'
import { describeFailure, isBug } from '../common/host/failure.ts'
import { requireWritable } from '../common/host/folders.ts'
import { createLogger, type Logger } from '../common/log.ts'
import { systemRuntime } from '../common/runtime.ts'
import { unreadSettings, unreadText } from '../common/setting-names.ts'
import { type RunningProbe, startProbe } from './app.ts'
import { readProbeConfig } from './config.ts'

/** A longer shutdown is cut short, because everything important is already on disk. */
const stopMsMax = 10_000

const stopping = new AbortController()
let logger: Logger | undefined
let running: RunningProbe | undefined

async function end(code: number): Promise<void> {
  if (stopping.signal.aborted) return
  stopping.abort(new Error('The probe is stopping'))
  setTimeout(() => process.exit(1), stopMsMax).unref()
  await running?.stop()
  process.exit(code)
}

/** Exits without a graceful shutdown: after an unexpected error the disk can be trusted, but not memory. */
function fail(error: unknown): void {
  if (stopping.signal.aborted && error === stopping.signal.reason) process.exit(0)
  const coded = isMailscoutError(error)
  logger?.fatal(
    { code: coded ? error.code : undefined, err: isBug(error) ? error : undefined },
    `the probe is exiting: ${errorMessage(error)}`,
  )
  console.error(describeFailure(error))
  process.exit(1)
}

process.on('uncaughtException', fail)
process.on('unhandledRejection', fail)
process.on('SIGTERM', () => void end(0))
process.on('SIGINT', () => void end(0))

try {
  const config = readProbeConfig(process.env)
  logger = createLogger('probe', config.logLevel)
  for (const setting of unreadSettings(process.env)) logger.warn(unreadText(setting))
  for (const warning of config.proxies.warnings) logger.warn(warning)
  await requireWritable(config.dataDir, 'data')
  running = await startProbe({ config, runtime: systemRuntime, logger, signal: stopping.signal })
  // Otherwise Node holds NODE_COMPILE_CACHE in memory until it exits, and a kill loses it.
  flushCompileCache()
} catch (error) {
  fail(error)
}
