/**
 * The thread of the built-in probe, or of one test of a mail account. An unexpected error ends only the
 * thread, and a busy coordinator does not distort the times that the probe measures.
 */
import { parentPort, workerData } from 'node:worker_threads'
import type { Environment } from '../../common/config.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { readProbeConfig } from '../../probe/config.ts'
import { terminalLogger } from './terminal-log.ts'

export type Task = { work: 'run' | 'test'; environment: Environment }

const { work, environment } = workerData as Task
const config = readProbeConfig(environment)

if (work === 'test') {
  const { tryAccount } = await import('../../probe/relay/try-account.ts')
  parentPort?.postMessage(await tryAccount(config, runtime))
} else {
  const { startProbe } = await import('../../probe/app.ts')
  const logger = terminalLogger('probe', config.logLevel)
  const stopping = new AbortController()
  const starting = startProbe({ config, runtime, logger, signal: stopping.signal })
  parentPort?.once('message', async () => {
    stopping.abort(new Error('The probe is stopping'))
    await (await starting).stop()
    // In a thread, this ends only the thread.
    process.exit(0)
  })
  await starting
  parentPort?.postMessage('ready')
}
