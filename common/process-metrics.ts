/** The standard metrics of a Node process, such as its CPU time and memory. */
import { collectDefaultMetrics, Registry } from '@prometheus-io/client'
import { dayMs } from './durations.ts'

export function registryWithProcessMetrics(): Registry {
  const registry = new Registry()
  // The event loop's utilization would be sampled ten times a second, even if nobody reads the metrics.
  // It cannot be switched off, so it is sampled rarely and not shown. The loop's lag is shown.
  collectDefaultMetrics({ register: registry, eventLoopUtilizationTimeout: dayMs })
  registry.removeSingleMetric('nodejs_eventloop_utilization_summary')
  registry.removeSingleMetric('nodejs_eventloop_utilization_histogram')
  return registry
}
