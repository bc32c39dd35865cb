import { proxyVariablesOf } from '../../../common/http/proxies.ts'
import type { CoordinatorConfig } from '../../config.ts'
import { workerProcesses } from '../../core/operations/connection-budget.ts'
import type { HeavyWork, TaskContext } from '../../flow/heavy-work.ts'
import type { SetupFacts } from '../../flow/monitors/installation.ts'
import { keepingSmallWork } from '../../flow/small-work.ts'
import type { Stop } from '../../helpers/background.ts'
import type { InstallationSettings } from '../../settings/installation-settings.ts'
import { WorkerPool } from './pool.ts'

/** In each pool: two for one customer, and one that stays free for the others. */
const workers = workerProcesses / 2

/** `forAlerts` has workers of its own, so that no request can keep an alert waiting. */
export function startWorkerPools(
  context: TaskContext & { settings: InstallationSettings },
  config: CoordinatorConfig,
): { shared: HeavyWork; forAlerts: HeavyWork; stop: Stop } {
  const { runtime, logger, coordinatorId, keys } = context
  const { dataDir, secretKeys, secretKeyFile, databaseReadUrl, publicUrl, operatorWaitMs } = config
  const settings = {
    config: { dataDir, secretKeys, secretKeyFile, databaseReadUrl, publicUrl, operatorWaitMs },
    coordinatorId,
    keys: { rootX: keys.rootX, rootKid: keys.rootKid },
    database: context.database.access,
    environment: context.settings.environment,
    proxyVariables: proxyVariablesOf(config.workers.environment),
    logLevel: logger.level,
  }
  // Copying evaluates the getters, and omits the objects with methods, which cannot be sent to a worker.
  const setup = () => {
    const { builtIn, backupMaker: _, ...rest }: SetupFacts & { backupMaker?: unknown } = context.setup
    return { ...rest, ...(builtIn && { builtIn: { status: builtIn.status } }) }
  }
  const start = () => new WorkerPool({ ...config.workers, workers, settings, setup, runtime, logger })
  const shared = start()
  const forAlerts = start()
  const stop = async () => void (await Promise.all([shared.stop(), forAlerts.stop()]))
  return { shared: keepingSmallWork(context, shared), forAlerts, stop }
}
