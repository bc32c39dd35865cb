/** The standard metrics of a Node process, such as its CPU time and memory. */
import { setTimeout as pause } from 'node:timers/promises'
import { collectDefaultMetrics, Registry } from '@prometheus-io/client'
import { dayMs } from './durations.ts'

/** Long enough for a few samples of the event loop's lag. */
const firstSamplesMs = 50

/** Measuring the lag wakes the process a hundred times a second, so it begins with the first scrape. */
class ProcessRegistry extends Registry {
  #started: Promise<void> | undefined

  override async metrics(): Promise<string> {
    this.#started ??= this.#start()
    await this.#started
    return await super.metrics()
  }

  async #start(): Promise<void> {
    // The event loop's utilization would be sampled ten times a second. It cannot be switched off, so it is
    // sampled rarely and not shown.
    collectDefaultMetrics({ register: this, eventLoopUtilizationTimeout: dayMs })
    this.removeSingleMetric('nodejs_eventloop_utilization_summary')
    this.removeSingleMetric('nodejs_eventloop_utilization_histogram')
    await pause(firstSamplesMs)
  }
}

export const registryWithProcessMetrics = (): Registry => new ProcessRegistry()
