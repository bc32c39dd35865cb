/**
 * Causes each failure in the middle of an escalation. Each uses a new monitor, which also shows that
 * assignments still reach the probes. The monitor goes down and the failure follows its first alert, so the
 * second alert becomes due while there is no primary.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { say } from '../kills/command.ts'
import type { Installation } from '../kills/installation.ts'
import { allUp } from '../kills/rest.ts'
import { phoneOf, stepWaitsS } from '../kills/watch.ts'
import type { World } from '../kills/world.ts'
import { until } from '../system/lab/until.ts'
import type { Failure, Recovery } from './recoveries.ts'
import type { ClusterSite } from './site.ts'

/** Far above the limit for lateness, so that the report can show the actual delay. */
const patience = { withinMs: 120_000 }

export class Failures {
  readonly recoveries: Recovery[] = []
  readonly #site: ClusterSite
  readonly #plan: readonly Failure[]

  constructor(site: ClusterSite, plan: readonly Failure[]) {
    this.#site = site
    this.#plan = plan
  }

  async strike(world: World): Promise<void> {
    for (const [index, failure] of this.#plan.entries()) {
      const recovery = await this.#play(world, `witness-${index + 1}`, failure)
      this.recoveries.push(recovery)
      say(`failure ${index + 1}: ${JSON.stringify(recovery)}`)
    }
    await this.#site.cluster.whole()
  }

  async #play(world: World, system: string, failure: Failure): Promise<Recovery> {
    const { installation } = world
    const { api, gateway, monitors, wire } = installation
    const { cluster } = this.#site
    const number = monitors.length
    const monitor = await installation.addWatched(system)
    await Promise.all([allUp(api, [monitor]), cluster.whole()])
    const alert = (step: number) =>
      until(
        `alert ${step + 1} of ${system}`,
        () => gateway.record.find(({ to }) => to === phoneOf(number, step)),
        {
          ...patience,
          everyMs: 5,
        },
      )

    const mend = await world.breakMail(system, 'stop')
    await api.post(`/v1/monitors/${monitor.id}/test`, {})
    const first = await alert(0)
    await pause(failure.afterMs)
    const failedMs = Date.now()
    const { primaryMs, repair } = await this.#cause(failure, installation)
    const readyMs = await until(
      'both coordinators to be ready',
      async () => (await api.areReady()) && Date.now(),
      patience,
    )
    cluster.noteServing()
    const second = await alert(1)
    const resultMs = await until(
      'a result',
      () => wire.acknowledgementsMs.find((atMs) => atMs > primaryMs),
      patience,
    )
    // Repair last, so that the former primary's return cannot help anything above.
    repair()
    await mend()
    return {
      kind: failure.kind,
      primaryMs: primaryMs - failedMs,
      readyMs: readyMs - primaryMs,
      resultMs: resultMs - primaryMs,
      alertMs: Math.max(0, second.atMs - Math.max(primaryMs, first.atMs + stepWaitsS[1] * 1000)),
    }
  }

  /** Returns once there is a primary again. */
  async #cause({ kind, coordinator }: Failure, { coordinators }: Installation) {
    const { cluster, network } = this.#site
    if (kind === 'coordinator killed') {
      const primaryMs = Date.now()
      await coordinators[coordinator].kill()
      coordinators[coordinator].start()
      return { primaryMs, repair() {} }
    }
    const former = await cluster.primary()
    cluster.noteFailure()
    let repair = () => network.faults.heal()
    let command: Promise<unknown> | undefined
    if (kind === 'primary killed') {
      await former.kill()
      repair = () => former.start()
    } else if (kind === 'switchover') command = former.switchOver(await cluster.synchronousStandby())
    else if (kind === 'primary cut off from everybody') network.faults.isolate(former.host)
    else for (const other of cluster.nodes) if (other !== former) network.faults.cut(former.host, other.host)
    const [primaryMs] = await Promise.all([cluster.primary(former).then(Date.now), command])
    return { primaryMs, repair }
  }
}
