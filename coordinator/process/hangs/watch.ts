/** Has another thread watch this one, because the watchdog stops along with a thread that is blocked. */
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { beatMs } from '../../../common/host/hangs.ts'
import { proxyVariablesOf } from '../../../common/http/proxies.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { CoordinatorConfig } from '../../config.ts'
import { repeat, reportFailure, type Stop } from '../../helpers/background.ts'
import type { InstallationSettings } from '../../settings/installation-settings.ts'
import type { Watchdog } from '../self-monitoring/watchdog.ts'
import type { HangSetup } from './setup.ts'

type Options = Pick<HangSetup, 'host' | 'outageFile'> & {
  config: CoordinatorConfig
  runtime: Runtime
  logger: Logger
  settings: InstallationSettings
  alerts: Watchdog['alerts']
}

const jobName = 'watching for hangs'

export function startHangWatch(options: Options): Stop {
  const { config, logger, settings, alerts, host, outageFile } = options
  const sharedNumber = () => new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  const setup: HangSetup = {
    beats: sharedNumber(),
    isAlerted: sharedNumber(),
    host,
    outageFile,
    exitsOnHang: config.exitsOnHang,
    environment: settings.environment,
    stored: settings.stored,
    proxyVariables: proxyVariablesOf(config.workers.environment),
  }
  const beat = async () => {
    Atomics.add(setup.beats, 0, 1)
    Atomics.store(setup.isAlerted, 0, Number(alerts.isAlerted))
  }
  void beat()
  const thread = new Worker(join(import.meta.dirname, './thread.ts'), { workerData: setup, execArgv: [] })
  thread.on('message', (sinceMs: number) => alerts.adopt(sinceMs))
  thread.on('error', (error) => reportFailure(logger, jobName, error))
  const unsubscribe = settings.subscribe(() => thread.postMessage(settings.stored))
  const stopBeating = repeat(options, jobName, beatMs, beat)
  return async () => {
    unsubscribe()
    await Promise.all([thread.terminate(), stopBeating()])
  }
}
