/**
 * One monitor with its probes, mail delivery, links and coordinator, driven by faults in virtual time.
 *
 * Periods without faults are skipped, because healthy tests change nothing (`isQuiet`). Only the time around
 * a fault is simulated test by test.
 */
import { selfCheckIntervalMsMin } from '../../common/limits.ts'
import { slotStartMs } from '../../common/timetable.ts'
import type { VoteView } from '../../coordinator/core/evaluation/evidence.ts'
import { peersOf } from '../../coordinator/core/fleet/peers.ts'
import type { SimBatch, SimJob } from './coordination.ts'
import { SimCoordinator } from './coordinator.ts'
import { Events } from './events.ts'
import { KnownTests } from './known-tests.ts'
import type { CrashPoint } from './life.ts'
import { Links } from './links.ts'
import { MailWorld } from './mail.ts'
import { carryOut, type EvaluatedEffect, type Notification, type StatedEnd } from './notifications.ts'
import type { PeerNetwork } from './own-checks.ts'
import { SimProbe } from './probe.ts'
import { ProbeCrashes } from './probe-crashes.ts'
import { ProbePromises } from './probe-promises.ts'
import type { Random } from './random.ts'
import { describeTrouble, isActive, isSameKind, planOf, type Trouble, type WorldSetting } from './setting.ts'
import { jobAtProbe } from './signatures.ts'
import { type Returned, returnedOf } from './stamps.ts'
import { addWatch, clockAfterMs, isImpaired, type Watch } from './watch.ts'

export type WorldOptions = {
  log?: (line: string) => void
  /** In addition to the faults, probes crash between recording an action and performing it. */
  probesDie?: boolean
}

type HasOptions = { atMs?: number; direction?: 'both' | 'orders'; loses?: true }

const customerId = 'customer-1'
/** The offset of the first test from the start of the world, which is idle until then. */
export const firstSlotMs = 2000

export class World {
  readonly events: Events
  readonly setting: WorldSetting
  readonly probes: SimProbe[]
  readonly coordinator: SimCoordinator
  readonly pages: Notification[] = []
  readonly watches: Watch[] = []
  /** The healthy locations while all other probes are offline. */
  readonly remaining: Watch[] = []
  readonly failedMails = new Set<string>()
  readonly returned: Returned[] = []
  readonly tests = new KnownTests()
  readonly mail: MailWorld
  readonly promises: ProbePromises
  readonly crashes: ProbeCrashes
  readonly #links: Links
  readonly #random: Random
  readonly #log: ((line: string) => void) | undefined
  #troubles: Trouble[] = []

  constructor(setting: WorldSetting, random: Random, options: WorldOptions = {}) {
    this.setting = setting
    this.events = new Events(setting.startMs)
    this.#random = random.stream('world')
    this.#log = options.log
    this.promises = new ProbePromises(() => this.events.nowMs)
    this.crashes = new ProbeCrashes(options.probesDie === true ? random.stream('probe crashes') : null)
    this.mail = new MailWorld(setting, random.stream('mail'), () => this.#troubles)
    const turns = random.stream('self-checks')
    const note = (line: () => string) => this.#note(line)
    const network = this.#network()
    this.probes = setting.probes.map(
      (probe) =>
        new SimProbe(probe, {
          events: this.events,
          mail: this.mail,
          references: Array.from({ length: setting.references }, (_, index) => ({
            address: `echo@reference-${index + 1}.example`,
          })),
          network,
          uplinkWorks: (id) => !this.#has('uplink', id),
          inboxWorks: (id) => !this.#has('inbox', id),
          inboxLoses: (id) => this.#has('inbox', id, { loses: true }),
          dies: (dying, point) => this.#dies(dying, point),
          selfCheckLeadMs: () =>
            setting.busy && turns.chance(0.5) ? turns.between(0, selfCheckIntervalMsMin) : null,
          onBegin: (id) => this.tests.begun(id, this.events.nowMs),
          onMail: (id, order) => this.promises.mailed(id, order),
          onMailFault: (testId) => this.failedMails.add(testId),
          onRecord: (reporter) => this.#links.transmit(reporter),
          note,
        }),
    )
    this.#links = new Links({
      events: this.events,
      random: random.stream('links'),
      setting,
      isOpen: (probe) =>
        probe.isUp &&
        this.coordinator.isUp &&
        !this.#has('uplink', probe.id) &&
        !this.#has('link', probe.id, { direction: 'both' }),
      assignmentsPass: (probe) => !this.#has('link', probe.id, { direction: 'orders' }),
      deliver: (probe, batch) => this.#ingest(probe, batch),
      onOpen: (probe) => this.#opened(probe),
      onChange: () => {
        this.coordinator.reviewSoon()
        this.#watch()
      },
      note,
    })
    this.coordinator = new SimCoordinator(
      {
        events: this.events,
        probes: this.probes,
        plan: planOf(setting),
        rules: setting.rules,
        customerId,
        epochMs: setting.startMs + firstSlotMs - setting.rules.period_s * 1000 * 1000,
        busy: setting.busy,
        withoutReferences: setting.references === 0,
        lostProbe: setting.lostProbe,
        lastSeenMs: (id) => this.#links.lastSeenMs(id),
        connectedMs: this.#links.connectedMs,
        sideWorks: (id, atMs) =>
          !(['uplink', 'inbox', 'port', 'resolver'] as const).some((kind) => this.#has(kind, id, { atMs })),
        evaluationMs: () => this.#lasting(setting.pace.judging),
        onEffect: (effect, votes, end) => this.#carryOut(effect, votes, end),
        onJob: (job) => this.#links.send(job.probeId, () => this.#startJob(job)),
        onAssignments: (probe) =>
          this.#links.send(probe.id, () =>
            probe.takeAssignments(this.coordinator.seats.assignmentsOf(probe.id)),
          ),
        note,
      },
      this.probes.slice(0, setting.rules.vantages),
    )
    for (const probe of this.probes) {
      this.#links.connect(probe)
      probe.takeAssignments(this.coordinator.seats.assignmentsOf(probe.id))
    }
    for (const probe of this.probes.slice(0, setting.rules.vantages)) this.mail.knows(probe.id)
    if (setting.lostProbe !== undefined) {
      this.#probe(setting.lostProbe)?.crash(false)
      this.#links.refresh(this.probes)
    }
    this.#watch()
  }

  #network(): PeerNetwork {
    const { probes, lostProbe, pace } = this.setting
    const fleet = probes.map(({ id, domain }) => ({
      ...domain,
      probe_id: id,
      address: `rt@${domain.return_domain}`,
      has_relay: false,
      uses_account: false,
      lost: id === lostProbe,
    }))
    const resolves = (id: string) => !this.#has('uplink', id) && !this.#has('resolver', id)
    const isReachable = (id: string) => this.#probe(id)?.isUp === true && !this.#has('uplink', id)
    const sends = (id: string) => resolves(id) && !this.#has('port', id)
    // Its MX answers, even if it then loses the message.
    const accepts = (id: string) =>
      isReachable(id) && (!this.#has('inbox', id) || this.#has('inbox', id, { loses: true }))
    const receives = (id: string) => isReachable(id) && !this.#has('inbox', id)
    return {
      peersOf: (id) => peersOf(id, fleet),
      resolves,
      sends,
      session: (id, peerId) => (sends(id) && accepts(peerId) ? 'answered' : 'silent'),
      exchange: (id, peerId) => (receives(peerId) && sends(peerId) && receives(id) ? 'answered' : 'silent'),
      dialogueMs: () => this.#lasting(pace.dialogue),
    }
  }

  /** No test is running, and no outage is suspected. */
  get isIdle(): boolean {
    return (
      this.coordinator.isUp &&
      this.coordinator.isSettled &&
      this.probes.every(
        (probe) => probe.id === this.setting.lostProbe || (probe.isIdle && this.#links.isConnected(probe)),
      )
    )
  }

  /** Skips healthy slots until `toMs`, as if they had passed. Only for an idle world. */
  fold(toMs: number): void {
    this.events.skip(toMs)
    this.#troubles = []
    for (const probe of this.probes) {
      probe.jumpClock(null)
      probe.passOver()
    }
    for (const { probeId } of this.coordinator.seats.all) this.mail.knows(probeId)
    this.coordinator.fold()
    this.#forgetTests()
    this.pages.length = 0
    this.watches.length = 0
    this.remaining.length = 0
    this.failedMails.clear()
    this.mail.responder.forget()
    this.returned.length = 0
    this.promises.forget()
    this.#watch()
    this.#note(() => 'goes on here')
  }

  /**
   * Simulates these faults until everything has settled after the last one, or `enough` returns true. Returns
   * false if `endMs` comes first.
   */
  play(troubles: Trouble[], endMs: number, enough: () => boolean = () => false): boolean {
    const isOver = this.#plan(troubles)
    return this.events.run(endMs, () => enough() || isOver())
  }

  /** Like `play`, for asynchronous coordinators. */
  playSettling(troubles: Trouble[], endMs: number): Promise<boolean> {
    return this.events.runSettling(endMs, this.#plan(troubles))
  }

  #plan(troubles: Trouble[]): () => boolean {
    this.#troubles = troubles
    for (const trouble of troubles) {
      this.events.at(trouble.fromMs, () => this.#begin(trouble))
      this.events.at(trouble.toMs, () => this.#end(trouble))
    }
    const lastMs = Math.max(...troubles.map((trouble) => trouble.toMs), this.events.nowMs)
    this.crashes.untilMs = lastMs + this.setting.rules.period_s * 1000
    return () => this.events.nowMs > lastMs + 60_000 && this.isIdle
  }

  #begin(trouble: Trouble): void {
    this.#note(() => `TROUBLE ${describeTrouble(trouble)}`)
    if (trouble.kind === 'crash') this.#probe(trouble.probe)?.crash(trouble.reboot)
    if (trouble.kind === 'coordinator') this.coordinator.crash()
    if (trouble.kind === 'clock') this.#probe(trouble.probe)?.jumpClock(trouble.byMs)
    if (trouble.kind === 'greylist_forgotten') this.mail.forgetGreylist()
    this.#links.refresh(this.probes)
    this.#watch()
  }

  #dies(probe: SimProbe, point: CrashPoint): boolean {
    const trouble = this.crashes.strike(probe.id, point, this.events.nowMs)
    if (trouble === null) return false
    this.promises.died(probe.spool, probe.uptimeMs, probe.disk.sequences().length > 0)
    this.#troubles.push(trouble)
    this.#begin(trouble)
    this.events.at(trouble.toMs, () => this.#end(trouble))
    return true
  }

  #end(trouble: Trouble): void {
    this.#note(() => `over: ${describeTrouble(trouble)}`)
    const stillDown = this.#troubles.some(
      (other) => other !== trouble && isSameKind(other, trouble) && isActive(other, this.events.nowMs),
    )
    if (trouble.kind === 'crash' && !stillDown && trouble.probe !== this.setting.lostProbe)
      this.#probe(trouble.probe)?.start()
    if (trouble.kind === 'coordinator' && !stillDown) this.coordinator.start()
    if (trouble.kind === 'clock') {
      this.#probe(trouble.probe)?.jumpClock(null)
      this.events.after(clockAfterMs(trouble.byMs, this.setting), () => this.#watch())
    }
    if (trouble.kind === 'link' && trouble.direction === 'orders') this.#links.restart(trouble.probe)
    this.#links.refresh(this.probes)
    this.#watch()
  }

  #ingest(probe: SimProbe, batch: SimBatch): void {
    this.promises.told(batch.records)
    this.coordinator.ingest(probe, batch)
    this.#known(probe.id)
    this.returned.push(...batch.records.flatMap((record) => returnedOf(record) ?? []))
    if (batch.records.some(({ kind, body }) => kind === 'result' && body.outcome === 'ok')) this.#watch()
  }

  /** Records which of the probe's tests the coordinator has accepted. Rejected ones are left out. */
  #known(probeId: string): void {
    const { tests } = this
    // All tests before a known one are known too.
    const known = this.coordinator.testsOf(probeId)
    const news = known.slice(known.findLastIndex(({ fact }) => tests.isTold(fact.id)) + 1)
    for (const { fact, failedAttempt } of news) {
      const { id, outcome, started_ms: startedMs, finished_ms } = fact
      const tookMs = finished_ms - startedMs
      tests.told({
        id,
        probeId,
        outcome,
        startedMs,
        tookMs,
        toldMs: this.events.nowMs,
        attemptMs: failedAttempt?.started_ms,
      })
    }
  }

  /** Only the healthy slots that were skipped remain. */
  #forgetTests(): void {
    this.tests.forget()
    this.mail.losses.clear()
    for (const { id } of this.probes) {
      for (const healthy of this.coordinator.testsOf(id))
        this.tests.begun(healthy.fact.id, healthy.fact.started_ms)
      this.#known(id)
    }
  }

  #opened(probe: SimProbe): void {
    this.#links.send(probe.id, () => {
      probe.takeAssignments(this.coordinator.seats.assignmentsOf(probe.id))
      for (const job of this.coordinator.jobsFor(probe.id)) this.#startJob(job)
    })
  }

  #startJob(job: SimJob): void {
    const probe = this.#probe(job.probeId)
    if (probe === undefined || job.sent || job.expiresMs <= this.events.nowMs) return
    const fate = jobAtProbe(job, probe.clock.wallMs(this.events.nowMs))
    job.sent = fate !== 'refused'
    if (job.sent)
      probe.startJob({ id: job.id, cause: job.cause, plan: planOf(this.setting) }, fate === 'too_late')
  }

  #carryOut(effect: EvaluatedEffect, votes: VoteView[], end: StatedEnd | undefined): void {
    const open = this.pages.findLast(({ resolvedMs }) => resolvedMs === null)
    const said = carryOut(this, effect, votes, this.events.nowMs)
    const ended = effect.kind === 'past_incident' ? this.pages.at(-1) : open
    if (ended !== undefined && end !== undefined) ended.end = end
    this.#note(() => said)
  }

  /** Records which probes can see an outage from now on, if that has changed. */
  #watch(): void {
    const nowMs = this.events.nowMs
    const { period_s } = this.setting.rules
    const healthy = this.coordinator.seats.all.flatMap(({ probeId, assignment, assignedMs }) => {
      const probe = this.#probe(probeId)
      if (
        probe === undefined ||
        !this.#links.isConnected(probe) ||
        isImpaired(this.setting, this.#troubles, probeId, nowMs)
      )
        return []
      const firstMs = slotStartMs({ ...assignment, period_s }, assignment.first_slot)
      if (
        assignedMs > this.setting.startMs &&
        (nowMs < firstMs || !this.coordinator.hasPassed(probeId, assignedMs))
      )
        return []
      const periodMs = period_s * 1000
      const startsMs =
        (((assignment.phase_ms - probe.clock.wallMs(nowMs) + nowMs) % periodMs) + periodMs) % periodMs
      return [{ probeId, startsMs }]
    })
    addWatch(this.watches, { fromMs: nowMs, coordinating: this.coordinator.isUp, healthy })
    const othersAreOffline =
      this.probes.filter((probe) => this.#links.isConnected(probe)).length === healthy.length
    // The last location has no peer to stand in for dead reference servers, so the operator hears first.
    const lacksSelfCheck =
      healthy.length === 1 && this.#troubles.some((one) => one.kind === 'references' && isActive(one, nowMs))
    addWatch(this.remaining, {
      fromMs: nowMs,
      coordinating: this.coordinator.isUp,
      healthy: othersAreOffline && !lacksSelfCheck ? healthy : [],
    })
  }

  #has(
    kind: Trouble['kind'],
    probeId: string,
    { atMs = this.events.nowMs, direction, loses }: HasOptions = {},
  ): boolean {
    return this.#troubles.some(
      (trouble) =>
        trouble.kind === kind &&
        isActive(trouble, atMs) &&
        'probe' in trouble &&
        trouble.probe === probeId &&
        (loses === undefined || (trouble.kind === 'inbox' && trouble.loses)) &&
        (direction === undefined || (trouble.kind === 'link' && trouble.direction === direction)),
    )
  }

  #probe = (id: string): SimProbe | undefined => this.probes.find((probe) => probe.id === id)
  #lasting = ({ median, sigma }: { median: number; sigma: number }): number =>
    sigma === 0 ? median : this.#random.lognormal(median, sigma)

  #note(line: () => string): void {
    this.#log?.(`${new Date(this.events.nowMs).toISOString()} ${line()}`)
  }
}
