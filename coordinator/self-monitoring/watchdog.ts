/** Looks at this coordinator every second, from before its start, and reports to the world outside. */

import type { Network } from '../channels/http/network.ts'
import type { Gateway } from '../channels/sms/gateways/gateway.ts'
import type { Problem } from '../core/self-monitoring.ts'
import { repeat, type Stop } from '../repeat.ts'
import { watchGatewayReach } from './gateway-reach.ts'
import { heartbeatTo } from './heartbeat-url.ts'
import { type SelfAlertOptions, SelfAlerts } from './self-alerts.ts'

export type Watchdog = {
  /** For everything that sends SMS: the heartbeat stops while none of them can be reached. */
  gateways: readonly Gateway[]
  /** Stops, because the process is about to end with this problem, and alerts if that is due. */
  stopWith(problem: Problem): Promise<void>
  stop: Stop
}

const lookMs = 1_000

/** `findProblem`: what keeps this coordinator from sending alerts now. */
export function startWatchdog(
  options: SelfAlertOptions & { heartbeatUrl: URL | null; network: Network },
  findProblem: () => Problem | null,
): Watchdog {
  const { runtime, logger, heartbeatUrl, network } = options
  const { gateways, isAnyReachable } = watchGatewayReach(options.gateways, runtime)
  const alerts = new SelfAlerts({ ...options, gateways })
  const heartbeat = heartbeatUrl && heartbeatTo(heartbeatUrl, { runtime, network }, logger)
  const stopLooking = repeat(runtime, lookMs, async () => {
    const problem = findProblem()
    if (problem === null && isAnyReachable()) void heartbeat?.()
    await alerts.observe(problem)
  })
  let stopping: Promise<void> | undefined
  return {
    gateways,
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
