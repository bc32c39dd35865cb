/** Kills coordinators, probes and the database according to the plan, and restarts them. */
import { setTimeout as pause } from 'node:timers/promises'
import type { Random } from '../../sim/random.ts'
import { say } from './command.ts'
import type { Database } from './database.ts'
import type { Installation } from './installation.ts'
import { type Blow, drawBlows } from './plan.ts'

type Options = {
  kills: number
  /** The mean time between two kills of a coordinator. */
  everyMs: number
  random: Random
  signal: AbortSignal
}

export class Kills {
  readonly killed = { coordinators: 0, probes: 0, database: 0, whileStarting: 0 }
  readonly #database: Database
  readonly #options: Options
  /** Restarts still to come. */
  readonly #restarts = new Set<Promise<void>>()

  constructor(database: Database, options: Options) {
    this.#database = database
    this.#options = options
  }

  async strike(installation: Installation): Promise<void> {
    const { kills, everyMs, random, signal } = this.#options
    const blows = drawBlows(random.stream('blows'), kills, everyMs)
    const probes = random.stream('probes')
    try {
      for (const [index, blow] of blows.entries()) {
        await pause(blow.pauseMs, undefined, { signal })
        await this.#land(installation, blow, probes)
        if ((index + 1) % 50 === 0) say(`${this.killed.coordinators} coordinators killed`)
      }
      await Promise.all(this.#restarts)
    } finally {
      // Wait even after an abort, because a process that started later would never be stopped.
      await Promise.allSettled(this.#restarts)
    }
  }

  async #land(installation: Installation, blow: Blow, random: Random): Promise<void> {
    const { coordinators, probes } = installation
    const database = this.#database
    const targets = { a: ['a'], b: ['b'], both: ['a', 'b'], probe: [], database: [] }[blow.target] as (
      | 'a'
      | 'b'
    )[]
    for (const name of targets) {
      const coordinator = coordinators[name]
      while (!coordinator.running) await pause(10, undefined, { signal: this.#options.signal })
      if (coordinator.lives.at(-1)?.readyMs === null) this.killed.whileStarting += 1
    }
    await Promise.all(targets.map((name) => coordinators[name].kill()))
    this.killed.coordinators += targets.length
    for (const name of targets)
      this.#later(blow.downMs, async () =>
        coordinators[name].running ? undefined : coordinators[name].start(),
      )
    if (blow.target === 'probe') {
      const probe = random.pick([...probes.values()])
      await probe.kill()
      this.killed.probes += 1
      this.#later(blow.downMs, async () => probe.start())
    }
    if (blow.target === 'database' && database.running) {
      await database.kill()
      this.killed.database += 1
      this.#later(blow.downMs, () => database.start())
    }
  }

  #later(delayMs: number, start: () => Promise<void>): void {
    const restart = pause(delayMs, undefined, { signal: this.#options.signal }).then(start)
    this.#restarts.add(restart)
    // A failed restart is kept, and fails the run after the last kill.
    restart.then(
      () => this.#restarts.delete(restart),
      () => {},
    )
  }
}
