/**
 * One run: start everything, inject failures while mail breaks and recovers, restore everything, wait until
 * idle, and collect the history.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { collect } from './collect.ts'
import { say } from './command.ts'
import type { History } from './history.ts'
import { Installation, type InstallationOptions } from './installation.ts'
import type { Part } from './part.ts'
import { allUp, atRest } from './rest.ts'
import { World, type WorldOptions } from './world.ts'

export type RunOptions = Omit<InstallationOptions, 'onUnexpectedEnd'> &
  WorldOptions & {
    /**
     * If aborted, the run ends early but still stops all its processes, because a frozen one would never
     * exit.
     */
    signal: AbortSignal
  }

export type Ran = {
  history: History
  batches: number
  acknowledgementsMs: readonly number[]
}

const serviceRestartMs = 1_000

export async function run(options: RunOptions): Promise<Ran> {
  const ends = new UnexpectedEnds()
  const installation = await Installation.start({
    ...options,
    onUnexpectedEnd: (what, part) => ends.note(what, part),
  })
  try {
    say(`${installation.monitors.length} monitors`)
    await allUp(installation.api, installation.monitors, options.signal)
    const world = new World(installation, options)
    await world.play()
    await atRest(installation, options.signal)
    for (const probe of installation.probes.values()) await probe.stop()
    const history = await collect(installation, world.outages, ends.faults)
    const { batches, acknowledgementsMs } = installation.wire
    return { history, batches, acknowledgementsMs }
  } finally {
    ends.isOver = true
    await installation.stop()
  }
}

/**
 * A process that exits by itself is an error. A coordinator is then restarted, as by a service manager, so
 * that the run continues.
 */
class UnexpectedEnds {
  readonly faults: string[] = []
  isOver = false

  note(what: string, part: Part): void {
    this.faults.push(what)
    if (!part.name.startsWith('coordinator')) return
    void pause(serviceRestartMs).then(() => (this.isOver || part.running ? undefined : part.start()))
  }
}
