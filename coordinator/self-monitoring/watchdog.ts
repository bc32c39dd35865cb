import type { Problem } from '../core/operations/self-monitoring.ts'
import { repeat, type Stop } from '../process/background.ts'
import type { GatewayReach } from './gateway-reach.ts'
import { heartbeatTo } from './heartbeat-url.ts'
import { type SelfAlertOptions, SelfAlerts } from './self-alerts.ts'

export type Watchdog = {
  /** Stops, because the process is about to end with this problem, and alerts if that is due. */
  stopWith(problem: Problem): Promise<void>
  stop: Stop
}

const lookMs = 1_000

/** `findProblem`: what keeps this coordinator from sending alerts now. */
export function startWatchdog(
  /** The heartbeat stops while `reach` knows of no gateway that can be reached. */
  options: SelfAlertOptions & { heartbeatUrl: URL | null; reach: GatewayReach },
  findProblem: () => Problem | null,
): Watchdog {
  const { runtime, logger, heartbeatUrl, settings, reach } = options
  const alerts = new SelfAlerts(options)
  const heartbeat = heartbeatUrl && heartbeatTo(heartbeatUrl, { runtime, network: settings.network }, logger)
  const stopLooking = repeat(options, 'watchdog', lookMs, async () => {
    const problem = findProblem()
    if (problem === null && reach.isAnyReachable(settings.gateways)) void heartbeat?.()
    await alerts.observe(problem)
  })
  let stopping: Promise<void> | undefined
  return {
    stop() {
      stopping ??= stopLooking()
      return stopping
    },
    stopWith(problem) {
      stopping ??= stopLooking().then(() => alerts.observeFatal(problem))
      return stopping
    },
  }
}
