/**
 * A customer, a contact with a phone, probes and one monitor in a test database, with functions that report
 * for the probes. Slot 100 of every location started `sinceS` seconds ago, so that twenty minutes of events
 * can be reported at once.
 */

import { dayMs } from '../../../common/durations.ts'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import type { ResultBatch } from '../../../common/wire/documents.ts'
import type { Outcome, TestResult } from '../../../common/wire/results.ts'
import type { MonitorSettings } from '../../../coordinator/contract/monitors/monitor-settings.ts'
import type { EscalationProgress } from '../../../coordinator/core/alerting/inputs.ts'
import { initialMonitorState } from '../../../coordinator/core/evaluation/evaluate.ts'
import type { MonitorState } from '../../../coordinator/core/evaluation/evidence.ts'
import type { Rejection } from '../../../coordinator/core/ingest/admission.ts'
import { derivedOf } from '../../../coordinator/core/monitors/settings/wish.ts'
import { acknowledge } from '../../../coordinator/flow/alerting/acknowledge.ts'
import { type DatabaseContext, inTransaction } from '../../../coordinator/flow/context.ts'
import { ingestBatch, withClockKnown } from '../../../coordinator/flow/ingest/ingest.ts'
import type { SqlPool } from '../../../coordinator/store/db/connection.ts'
import { insertAssignments } from '../../../coordinator/store/fleet/assignments.ts'
import { saveHeartbeat } from '../../../coordinator/store/fleet/probe-link.ts'
import { insertMonitors } from '../../../coordinator/store/monitors/monitors.ts'
import { requestReview } from '../../../coordinator/store/warnings/reviews.ts'
import { passAlertTime } from '../alerting/time.ts'
import { evaluateNext, reviewLossNext, reviewWarningsNext } from '../coordinator/queues.ts'
import { testSettings } from '../coordinator/settings.ts'
import type { TestDatabase } from '../database/database.ts'
import { startUptimeOf, uptimeOf } from '../evaluation/uptime.ts'
import { reviewAlerts } from '../notifications/sending.ts'
import { testPlan } from '../probe/plans.ts'
import { addProbe } from './records.ts'

export const newId = () => uuidv7(systemRuntime)
export type KnownProbe = { id: string; region: string }
export type Row = Record<string, unknown>

/** 20 min and 30 s: a lost message, the re-test delay, and a lost re-test. */
const sinceS = 1230
/** Longer than `sinceS`, so that no scheduled test replaces a confirmation job. */
const periodS = 3600

export type ResultSpec = Partial<TestResult> & { outcome: Outcome; agoS: number; tookS?: number }

export class WatchedMonitor {
  readonly context: DatabaseContext
  readonly sql: SqlPool
  readonly admin: SqlPool
  readonly customerId: string
  readonly id = newId()
  readonly contactId: string
  readonly methodId: string
  readonly policyId: string
  readonly startMs = Date.now()
  readonly rate = { epoch_ms: this.startMs - (100 * periodS + sinceS) * 1000, period_s: periodS, phase_ms: 0 }
  #probes = new Map<string, KnownProbe>()
  #target: MonitorSettings['target'] = { address: 'scout@customer.example' }

  constructor(own: TestDatabase, beside?: WatchedMonitor) {
    const { database } = own
    this.customerId = beside?.customerId ?? newId()
    this.contactId = beside?.contactId ?? newId()
    this.methodId = beside?.methodId ?? newId()
    this.policyId = beside?.policyId ?? newId()
    this.context = {
      database,
      runtime: systemRuntime,
      logger: silentLogger,
      coordinatorId: newId(),
      settings: testSettings({ operatorPhone: '+61400000000' }),
      operatorWaitMs: 600_000,
      publicUrl: null,
    }
    this.sql = database.system
    this.admin = own.admin
  }

  static async create(
    own: TestDatabase,
    options: {
      regions?: string[]
      settings?: Partial<MonitorSettings>
      steps?: { after_s: number }[]
      repeat?: number
      watched?: boolean
      /** The probes of another monitor, which test this one too. */
      probes?: KnownProbe[]
      /** A monitor of the same customer, with the same escalation policy and probes. */
      beside?: WatchedMonitor
    } = {},
  ): Promise<WatchedMonitor> {
    const { beside } = options
    const world = new WatchedMonitor(own, beside)
    const {
      regions = ['eu', 'us', 'ap'],
      settings = {},
      steps = [{ after_s: 0 }],
      repeat = 0,
      watched = true,
      probes = beside && [...beside.#probes.values()],
    } = options
    // Work that an earlier test left in this database is cancelled.
    await world.sql`update monitor_states set judge_at = null`
    await saveHeartbeat(world.sql, world.context.coordinatorId)
    await world.sql`update coordinators set started_at = now() - interval '1 day'
      where id = ${world.context.coordinatorId}`
    if (beside === undefined) await world.#onboard(steps, repeat)
    const { timeout_s, slow_s, retest_wait_s, hard_confirm_s, open_period_s, accept_echo } = testPlan()
    const monitor: MonitorSettings = {
      period_s: periodS,
      timeout_s,
      slow_s,
      retest_wait_s,
      hard_confirm_s,
      open_period_s,
      accept_echo,
      name: 'Mail of Example',
      kind: 'roundtrip',
      target: world.#target,
      vantages: regions.length,
      quorum: Math.min(2, regions.length),
      mode: 'seed',
      follow_up: false,
      daily_budget: null,
      escalation_policy_id: world.policyId,
      mail_system_id: null,
      ...settings,
    }
    await insertMonitors(world.sql, [
      { monitor: { ...monitor, id: world.id, customer_id: world.customerId, wish: derivedOf(monitor) } },
    ])
    await world.sql`update monitors set assign_at = null where id = ${world.id}`
    world.#target = settings.target ?? world.#target
    for (const probe of probes ?? []) world.#probes.set(probe.region, probe)
    for (const region of regions)
      await world.#assign(probes === undefined ? await world.addProbe(region) : world.probe(region))
    // The responder counts as installed after these probes enrolled.
    await world.sql`update monitors set created_at = clock_timestamp() where id = ${world.id}`
    if (watched) {
      await world.join(...regions)
      const state: MonitorState = {
        ...initialMonitorState(Date.now()),
        decision: 'up',
        reason: 'first_return',
        watched: true,
      }
      await world.sql`
        update monitor_states set state = ${world.sql.json(state)}, decision = 'up', quiet = true
          where monitor_id = ${world.id}`
    }
    return world
  }

  async addProbe(region: string): Promise<KnownProbe> {
    const probe = await addProbe(this.sql, region, `${region} ${this.id.slice(-6)}`)
    this.#probes.set(region, probe)
    await this.sql`update probes set health = '{"inbox_ok": true, "tests_running": 0}' where id = ${probe.id}`
    return probe
  }

  /** As if these probes had passed the monitor a day ago. */
  async join(...regions: readonly string[]): Promise<void> {
    const joined = Object.fromEntries(regions.map((region) => [this.probe(region).id, this.startMs - dayMs]))
    await this.sql`update monitors set joined = joined || ${this.sql.json(joined)} where id = ${this.id}`
  }

  probe(region: string): KnownProbe {
    const probe = this.#probes.get(region)
    if (probe === undefined) throw new Error(`the story has no probe in ${region}`)
    return probe
  }

  /** A result of the region's probe, by default for a scheduled test. */
  result(told: ResultSpec): TestResult {
    const { agoS, tookS = told.outcome === 'ok' ? 4 : 600, ...changes } = told
    const started_at = this.startMs - agoS * 1000
    const slot = 100 - Math.round((agoS - sinceS) / periodS)
    const cause = changes.cause ?? 'slot'
    const isSlot = cause === 'slot'
    const returned = told.outcome === 'ok' || told.outcome === 'slow'
    return {
      id: newId(),
      monitor_id: this.id,
      generation: 1,
      cause,
      job_id: null,
      attempt: 1,
      first_test_id: null,
      slot: isSlot ? slot : null,
      slot_at: isSlot ? this.rate.epoch_ms + slot * periodS * 1000 : null,
      started_at,
      sent_at: started_at + 1000,
      returned_at: returned ? started_at + tookS * 1000 : null,
      finished_at: started_at + tookS * 1000,
      rtt_ms: returned ? tookS * 1000 : null,
      stages: [],
      stamp_at: null,
      clock_offset_ms: null,
      ...uptimeOf(started_at, started_at + tookS * 1000),
      detail: {},
      ...changes,
    }
  }

  /**
   * Delivers a batch. By default it was just sealed by a correct clock, and has passing self-checks from the
   * last minute.
   */
  async report(
    region: string,
    told: (ResultSpec | TestResult)[],
    { sealedAtMs, ...changes }: Partial<ResultBatch> & { sealedAtMs?: number } = {},
  ): Promise<Rejection[]> {
    const results = told.map((result) =>
      'id' in result && 'finished_at' in result ? (result as TestResult) : this.result(result as ResultSpec),
    )
    const batch: ResultBatch = {
      boot_id: 'boot',
      health: {
        version: '1',
        inbox_ok: true,
        inbox_detail: '',
        spool_depth: 0,
        tests_running: 0,
        clock_offset_ms: null,
        clock_error_ms: null,
      },
      results,
      overdues: [],
      lates: [],
      controls: [this.selfCheck(0)],
      ...changes,
    }
    const timely = sealedAtMs === undefined ? batch : await withClockKnown(this.sql, batch, sealedAtMs)
    return await ingestBatch(this.context, this.probe(region), timely)
  }

  selfCheck(agoS: number): ResultBatch['controls'][number] {
    const started_at = this.startMs - agoS * 1000
    return {
      id: newId(),
      reference: 'echo@reference.example',
      started_at,
      returned_at: started_at + 100,
      finished_at: started_at + 100,
      outcome: 'ok',
      rtt_ms: 100,
      ...startUptimeOf(started_at),
    }
  }

  /** Evaluates until nothing is due, runs the alerting engine, and returns the number of evaluations. */
  async evaluate(): Promise<number> {
    let count = 0
    while (count < 50 && (await evaluateNext(this.context))) count += 1
    await reviewAlerts(this.context)
    return count
  }

  /** Reviews the warnings of all due monitors. `forced` includes this one, as the hourly review does. */
  async reviewWarnings(forced?: 'forced'): Promise<void> {
    if (forced) await requestReview(this.sql, { customer_id: this.customerId, monitor_id: this.id })
    while (await reviewLossNext(this.context)) {}
    while (await reviewWarningsNext(this.context)) {}
    await reviewAlerts(this.context)
  }

  /** The last job of the region's probe, as the cause of a result. */
  async job(region: string): Promise<{ cause: 'job'; job_id: string; generation: null }> {
    const [row] = await this.sql<{ id: string }[]>`
      select id from jobs where probe_id = ${this.probe(region).id} and monitor_id = ${this.id}
        order by created_at desc, id desc limit 1`
    if (row === undefined) throw new Error(`the probe in ${region} was given no job`)
    // Everything is reported at once, so the job is backdated as well.
    await this.sql`update jobs set created_at = created_at - interval '2 hours' where monitor_id = ${this.id}`
    return { cause: 'job', job_id: row.id, generation: null }
  }

  async askedRegions(): Promise<string[]> {
    const rows = await this.sql<{ region: string }[]>`
      select p.region from jobs j join probes p on p.id = j.probe_id where j.monitor_id = ${this.id}
        order by j.created_at, p.region`
    return rows.map((row) => row.region)
  }

  /** Opens an incident: the first region loses two messages, and the others one each in a job. */
  async goDown(
    regions = [...this.#probes.keys()],
    detail: TestResult['detail'] = {},
    outcome: Outcome = 'timeout',
  ): Promise<string> {
    const [first = '', ...others] = regions
    const lost = { outcome, detail }
    await this.report(first, [{ ...lost, agoS: sinceS }])
    await this.evaluate()
    await this.report(first, [{ ...lost, agoS: 600, cause: 'retest', attempt: 2 }])
    for (const region of others)
      await this.report(region, [{ ...lost, agoS: 600, ...(await this.job(region)) }])
    await this.evaluate()
    const [incident] = await this.incidents()
    return String(incident?.id)
  }

  /**
   * For use after `recover`, with current times: consecutive failing tests, followed by passing self-checks.
   */
  async goDownAgain(): Promise<void> {
    const lost = { outcome: 'timeout', agoS: -200, tookS: 0 } as const
    const proved = { controls: [this.selfCheck(-300)] }
    await this.report('eu', [{ ...lost, cause: 'open' }], proved)
    await this.evaluate()
    await this.report('eu', [{ ...lost, agoS: -201, cause: 'retest', attempt: 2 }], proved)
    await this.report('us', [{ ...lost, ...(await this.job('us')) }], proved)
    await this.evaluate()
  }

  /** One region loses two messages, and no other reports before the deadline. `meanwhile` runs in between. */
  async becomeUnconfirmed(meanwhile: () => PromiseLike<unknown> = async () => {}): Promise<void> {
    const [first = ''] = this.#probes.keys()
    // Long enough ago for two timeouts and the wait between them.
    await this.report(first, [{ outcome: 'timeout', agoS: sinceS + 30 }])
    await this.evaluate()
    await this.report(first, [{ outcome: 'timeout', agoS: 600, cause: 'retest', attempt: 2 }])
    await this.evaluate()
    await meanwhile()
    await this.sql`
      update monitor_states set state = jsonb_set(state, '{suspicion,deadline_ms}',
        to_jsonb(${Date.now() - 1000}::int8)), judge_at = now()
      where monitor_id = ${this.id}`
    await this.evaluate()
  }

  /** Reports passing tests from all locations, after the incident has opened. */
  async recover(regions = [...this.#probes.keys()]): Promise<void> {
    for (const region of regions)
      await this.report(region, [{ outcome: 'ok', agoS: -60, tookS: 0, cause: 'open' }])
    await this.evaluate()
  }

  async state(): Promise<{
    decision: string
    quiet: boolean
    judge_at: number | null
    state: MonitorState
    awaiting_proof: string[]
  }> {
    const [row] = await this.sql<
      {
        decision: string
        quiet: boolean
        judge_at: number | null
        state: MonitorState
        awaiting_proof: string[]
      }[]
    >`
      select decision, quiet, judge_at, state, awaiting_proof from monitor_states
        where monitor_id = ${this.id}`
    if (row === undefined) throw new Error('the monitor has no state')
    return row
  }

  incidents = (): Promise<Row[]> =>
    this.sql<Row[]>`select * from incidents where monitor_id = ${this.id} order by opened_at, id`.then(
      (rows) => [...rows],
    )
  /** The customer's own escalations, in the order of the incidents. */
  escalations = (): Promise<{ held: boolean | null; progress: EscalationProgress }[]> =>
    this.sql<{ held: boolean | null; progress: EscalationProgress }[]>`
      select held, progress from escalations where monitor_id = ${this.id} and owner_id = customer_id
        order by subject_id`.then((rows) => [...rows])
  pages = (): Promise<Row[]> =>
    this.sql<Row[]>`
      select p.* from pages p join incidents i on i.id = p.incident_id where i.monitor_id = ${this.id}
        order by p.created_at, p.id`.then((rows) => [...rows])
  events = async (): Promise<string[]> => {
    const rows = await this.sql<{ type: string }[]>`
      select e.type from incident_events e join incidents i on i.id = e.incident_id
        where i.monitor_id = ${this.id} order by e.id`
    return rows.map((row) => row.type)
  }

  /** Acknowledges, by default as the customer, and runs the alerting engine. False if nothing changed. */
  async acknowledge(id: string, by: string, as: 'customer' | 'team' = 'customer'): Promise<boolean> {
    const { kind } = (await this.incidents()).find((incident) => incident.id === id) ?? {}
    const incident = {
      customer_id: this.customerId,
      id,
      monitor_id: this.id,
      kind: kind as 'down' | 'unconfirmed',
    }
    const isNew = await inTransaction(this.context, (tx) =>
      acknowledge(tx, incident, { by, contact_id: null }, as),
    )
    await reviewAlerts(this.context)
    return isNew
  }

  /** Moves all due times back by that many seconds. */
  async passTime(seconds: number): Promise<void> {
    const by = `${seconds} seconds`
    await this
      .sql`update monitor_states set judge_at = judge_at - ${by}::interval where monitor_id = ${this.id}`
    await passAlertTime(this.admin, seconds, this.customerId)
  }

  async #onboard(steps: { after_s: number }[], repeat: number): Promise<void> {
    const { sql, customerId } = this
    const levelId = newId()
    await sql`
      insert into service_levels (id, name, vantages, quorum, period_min_s, mode, channels, sms_per_day)
      values (${levelId}, ${`level ${levelId}`}, 5, 2, 60, 'hedged', ${['sms']}, 100)`
    await sql`insert into customers (id, name, service_level_id) values (${customerId}, 'Example',
      ${levelId})`
    await sql`insert into contacts (customer_id, id, name) values (${customerId}, ${this.contactId}, 'Alice')`
    await sql`
      insert into contact_methods (customer_id, id, contact_id, kind, address)
      values (${customerId}, ${this.methodId}, ${this.contactId}, 'sms', '+61400000001')`
    await sql`
      insert into escalation_policies (customer_id, id, name, steps, repeat)
      values (${customerId}, ${this.policyId}, 'on call',
        ${sql.json(steps.map((step) => ({ ...step, contact_ids: [this.contactId] })))}, ${repeat})`
  }

  async #assign(probe: KnownProbe): Promise<void> {
    const { epoch_ms, phase_ms } = this.rate
    await insertAssignments(this.sql, [
      {
        customer_id: this.customerId,
        probe_id: probe.id,
        id: newId(),
        generation: 1,
        epoch_ms,
        phase_ms,
        first_slot: 0,
        last_slot: null,
        plan: testPlan({ monitor_id: this.id, period_s: periodS, target: this.#target }),
      },
    ])
  }
}
