/** The state of monitors, domains and reporters as Prometheus metrics. */
import type { Feature } from '../feature.ts'
import { registerMonitorMetrics } from './api/monitor-metrics.ts'

export const monitorMetrics: Feature = {
  heavyRoutes: [registerMonitorMetrics],
}
