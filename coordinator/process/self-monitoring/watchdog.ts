import type { Problem } from '../../core/operations/self-monitoring.ts'
import { repeat, type Stop } from '../../helpers/background.ts'
import type { GatewayReach } from './gateway-reach.ts'
import { heartbeatTo } from './heartbeat-url.ts'
import { type SelfAlertOptions, SelfAlerts } from './self-alerts.ts'

export type Watchdog = {
  alerts: Pick<SelfAlerts, 'isAlerted' | 'alertedForMs' | 'adopt'>
  /** While this is false, the heartbeat URL is not requested and the dead-host alert is not postponed. */
  canAlert(): boolean
  /** Stops the watchdog before the process exits because of this problem, and sends an alert if due. */
  stopWith(problem: Problem): Promise<void>
  stop: Stop
}

const checkMs = 1_000

/** `findProblem` returns what currently prevents this coordinator from sending alerts. */
export function startWatchdog(
  /** The heartbeat is suspended while `reach` considers all gateways unreachable. */
  options: SelfAlertOptions & { reach: GatewayReach },
  findProblem: () => Problem | null,
): Watchdog {
  const { runtime, logger, settings, reach } = options
  const alerts = new SelfAlerts(options)
  const heartbeat = heartbeatTo(settings, runtime, logger)
  const canAlert = () => findProblem() === null && reach.isAnyReachable(settings.gateways)
  const stopChecking = repeat(options, 'watchdog', checkMs, async () => {
    if (canAlert()) void heartbeat()
    await alerts.observe(findProblem())
  })
  let stopping: Promise<void> | undefined
  return {
    alerts,
    canAlert,
    stop() {
      stopping ??= stopChecking().then(() => alerts.saved())
      return stopping
    },
    stopWith(problem) {
      stopping ??= stopChecking()
        .then(() => alerts.observeFatal(problem))
        .then(() => alerts.saved())
      return stopping
    },
  }
}
