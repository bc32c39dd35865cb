/** Connects the probes, the network and the coordinator's rows, and plays one set of causes. */
import { minuteMs } from '../../../common/durations.ts'
import { slotStartMs } from '../../../common/timetable.ts'
import type { JobCause } from '../../../common/wire/assignment.ts'
import { isContradicted } from '../../../coordinator/core/evaluation/contradiction.ts'
import { isSteadilyUp } from '../../../coordinator/core/evaluation/evaluate.ts'
import { isPass } from '../../../coordinator/core/evaluation/verdict.ts'
import { countByProbe, total } from '../../../coordinator/core/fleet/system-counts.ts'
import { Events } from '../events.ts'
import { SimProbe } from '../probe.ts'
import type { Random } from '../random.ts'
import { addWatch, type Watch } from '../watch.ts'
import { MonitorRow } from './monitor-row.ts'
import { SharedNetwork } from './network.ts'
import { ProbeRow, reviewImpairments } from './probe-rows.ts'
import { type Cause, describeCause, type Fleet, type Monitor, startMs } from './setting.ts'

/** Every location has had a scheduled test by then. */
export const warmMs = startMs + 21 * minuteMs
/** Health reports and all reviews share this beat. */
const beatMs = 20_000
const restMs = 120 * minuteMs

type Linked = { process: SimProbe; row: ProbeRow }

export class SharedWorld {
  readonly events = new Events(startMs)
  readonly network: SharedNetwork
  readonly monitors: MonitorRow[]
  readonly probes: Linked[]
  /** For the oracle: each monitor's locations that really work. */
  readonly watches = new Map<MonitorRow, Watch[]>()
  readonly #trials = new Set<string>()
  readonly #note: (line: () => string) => void
  #candidates = ''
  #jobs = 0

  constructor(fleet: Fleet, random: Random, log?: (line: string) => void) {
    const { events } = this
    const note = (line: () => string) => log?.(`${new Date(events.nowMs).toISOString()} ${line()}`)
    const network = new SharedNetwork(fleet, events, random)
    this.#note = note
    this.network = network
    this.probes = fleet.probes.map((probe) => {
      const linked: Linked = {
        row: new ProbeRow(probe, startMs),
        process: new SimProbe(probe, {
          events,
          network,
          note,
          mail: network,
          references: fleet.hasReference ? [{ address: 'echo@reference.example' }] : [],
          uplinkWorks: (id) => !network.has(id, 'uplink', 'account'),
          inboxWorks: (id) => !network.has(id, 'inbox'),
          onArrival: (id) => network.mailArrived(id),
          onRecord: () => events.after(100, () => this.#report(linked)),
        }),
      }
      return linked
    })
    const around = {
      events,
      note,
      rows: this.probes.map(({ row }) => row),
      hasReference: fleet.hasReference,
      incidentSinceMs: ({ id }: Monitor) => this.#rowOf(id).state.incident?.since_ms ?? null,
      monitorsHeldBy: (probeId: string) => this.#heldBy(probeId).length,
      ask: this.#ask,
      onAssignments: () => this.#sendAssignments(),
    }
    this.monitors = fleet.monitors.map(
      (monitor) => new MonitorRow(monitor, startMs - random.whole(0, 1200) * 1000, around),
    )
  }

  /** Returns false if a monitor does not come to rest afterwards. */
  play(causes: readonly Cause[]): boolean {
    const { events } = this
    this.network.causes = causes
    for (const cause of causes) {
      events.at(cause.fromMs, () => this.#changed(`begins: ${describeCause(cause)}`))
      events.at(cause.toMs, () => this.#changed(`ends: ${describeCause(cause)}`))
    }
    this.#beat()
    const overMs = Math.max(...causes.map(({ toMs }) => toMs))
    const isAtRest = () =>
      events.nowMs > overMs + 11 * minuteMs && this.monitors.every(({ state }) => isSteadilyUp(state))
    return events.run(overMs + restMs, isAtRest)
  }

  #changed(what: string): void {
    this.#note(() => what)
    this.#watch()
  }

  #isLinked = ({ row }: Linked): boolean => !this.network.has(row.probe.id, 'link', 'uplink')

  #beat(): void {
    const { nowMs } = this.events
    const rows = this.probes.map(({ row }) => row)
    for (const linked of this.probes) this.#report(linked)
    for (const row of rows) this.#count(row)
    reviewImpairments(rows, nowMs)
    const candidates = rows
      .map((row) => `${row.probe.id} ${row.isLost(nowMs) ? 'lost' : row.report.impairments}`)
      .join('; ')
    if (candidates !== this.#candidates) {
      this.#note(() => candidates)
      for (const monitor of this.monitors) monitor.assignAt(nowMs)
    }
    this.#candidates = candidates
    this.#watch()
    this.events.after(beatMs, () => this.#beat())
  }

  /** As coordinator/flow/fleet/fleet.ts does. Each monitor has a customer of its own. */
  #count(row: ProbeRow): void {
    const probe_id = row.probe.id
    const failures = [...row.failures].map(([{ id }, failure]) => {
      const monitor = this.#rowOf(id)
      const others = monitor.held.flatMap((seat) => {
        const test = monitor.newestAt(seat.probe_id)
        return test ? { ...test, region: seat.probe_id } : []
      })
      const returned_since = monitor.recordOf(probe_id).passed_ms > failure.started_ms
      const seen = this.probes.map((other) => other.row.failures.get(monitor.monitor)?.address)
      const address = failure.outcome === 'blocked' ? (seen.find(Boolean) ?? null) : failure.address
      return { ...failure, address, probe_id, region: probe_id, customer_id: id, returned_since, others }
    })
    const countOf = (some: typeof failures) => total(countByProbe(some).get(probe_id))
    row.contradicted = countOf(failures.filter((one) => one.outcome !== 'blocked' && isContradicted(one)))
    row.rejectedBy = countOf(failures.filter((one) => one.outcome === 'blocked' && !one.returned_since))
  }

  #report(linked: Linked): void {
    if (!this.#isLinked(linked)) return
    const { process, row } = linked
    const { nowMs } = this.events
    const hasReturned = nowMs - row.seenMs > beatMs
    row.seenMs = nowMs
    row.report = {
      ...row.report,
      health: this.network.healthOf(row.probe, process.peerChecks()),
      health_ms: nowMs,
    }
    if (hasReturned) {
      row.connectedMs = nowMs
      this.#sendAssignments()
    }
    const records = [...process.spool]
    for (const { kind, body } of records) {
      if (kind === 'control') row.addSelfCheck(body)
      if (kind === 'overdue') this.#rowOf(body.monitor_id).addOverdue(process.id, body)
      if (kind === 'result') {
        const monitor = this.#rowOf(body.monitor_id)
        const isTrial = this.#trials.has(body.job_id ?? '') && !this.#heldBy(process.id).includes(monitor)
        row.addResult(monitor.monitor, body, isTrial)
        monitor.addResult(process.id, body, isTrial)
      }
      if ('outcome' in body && isPass(body.outcome))
        for (const monitor of this.monitors) monitor.probePassed(process.id)
    }
    if (records.length > 0) process.settle(records)
  }

  readonly #ask = ({ plan }: Monitor, probeId: string, cause: JobCause): void => {
    const id = `job-${++this.#jobs}`
    if (cause === 'test_now') this.#trials.add(id)
    for (const linked of this.probes)
      if (linked.process.id === probeId && this.#isLinked(linked))
        this.events.after(100, () => linked.process.startJob({ id, cause, plan }))
  }

  #sendAssignments(): void {
    const seats = this.monitors.flatMap((monitor) => monitor.seats)
    for (const { process } of this.probes.filter(this.#isLinked))
      process.takeAssignments(seats.filter(({ probe_id }) => probe_id === process.id))
    this.#watch()
  }

  /** After its fault, a probe has two minutes to find that out. A new location counts from its first slot. */
  #watch(): void {
    const { nowMs } = this.events
    const isFaulty = (probeId: string) =>
      this.network.causes.some(
        ({ probes, fromMs, toMs }) =>
          fromMs <= nowMs && nowMs < toMs + 2 * minuteMs && probes.some(({ id }) => id === probeId),
      )
    for (const monitor of this.monitors) {
      const periodMs = monitor.monitor.rules.period_s * 1000
      const healthy = monitor.held
        .filter(
          (seat) =>
            !isFaulty(seat.probe_id) &&
            monitor.recordOf(seat.probe_id).passed_ms > 0 &&
            nowMs >= slotStartMs(seat, seat.first_slot),
        )
        .map(({ probe_id, phase_ms }) => ({ probeId: probe_id, startsMs: phase_ms % periodMs }))
      const watches = this.watches.get(monitor) ?? []
      this.watches.set(monitor, watches)
      addWatch(watches, { fromMs: nowMs, coordinating: true, healthy })
    }
  }

  #heldBy = (probeId: string) =>
    this.monitors.filter(({ held }) => held.some(({ probe_id }) => probe_id === probeId))
  #rowOf = (id: string) => this.monitors.find(({ monitor }) => monitor.id === id) as MonitorRow
}
