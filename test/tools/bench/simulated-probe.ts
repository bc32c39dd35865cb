/** A probe that uses the real link protocol but sends no mail. Every test and job passes until `failAt`. */
import { decodeJwt } from 'jose'
import { WebSocket } from 'ws'
import { resultsPerBatchMax, selfCheckIntervalMsMin } from '../../../common/limits.ts'
import { systemRuntime as runtime, uuidv7 } from '../../../common/runtime.ts'
import type { Job } from '../../../common/wire/assignment.ts'
import type { Chunk, Manifest } from '../../../common/wire/documents.ts'
import type { CoordinatorFrame } from '../../../common/wire/frames.ts'
import { createKeyPair, type KeyPair } from '../../../common/wire/keys.ts'
import type { TestResult } from '../../../common/wire/results.ts'
import { seal } from '../../../common/wire/seal.ts'
import { version } from '../../../coordinator/helpers/version.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { planColumns } from '../../../coordinator/store/monitors/monitor-columns.ts'
import { healthy } from '../../support/probe/probe-parts.ts'
import { failedTest, passedSelfCheck, passedTest } from './passed-test.ts'
import { sized } from './size.ts'

export type Enrolled = { id: string; key: KeyPair }

export async function enrolProbes(sql: Sql, count: number, first = 0): Promise<Enrolled[]> {
  const probes = Array.from({ length: count }, () => ({ id: uuidv7(runtime), key: createKeyPair() }))
  for (const [place, { id, key }] of probes.entries()) {
    const n = first + place
    await sql`
      insert into probes (id, name, region, public_key, key_id, return_address, version, enrolled_at)
      values (${id}, ${`probe-${n}`}, ${`r${n}`}, ${key.x}, ${key.kid}, ${`rt@r${n}.example`}, ${version}, now())`
  }
  return probes
}

/** Assigns each monitor to one of `groups` sets of three probes, faster than the coordinator would. */
export async function loadAssignments(sql: Sql, groups = 1): Promise<void> {
  await sql`
    insert into assignments (customer_id, id, monitor_id, probe_id, generation, phase_ms, first_slot,
      epoch_ms, plan)
    select customer_id, gen_random_uuid(), m.id, p.id, 1,
      (p.n + abs(hashtext(m.id::text) / 1000)) % vantages * period_s * 1000 / vantages, 0,
      extract(epoch from epoch_at) * 1000,
      (select jsonb_strip_nulls(to_jsonb(plan)) from (select m.id as monitor_id, ${planColumns(sql)}) plan)
    from monitors m
    join (select id, row_number() over (order by id) - 1 as n from probes) p
      on p.n / 3 = abs(hashtext(m.id::text) % ${groups}::int)
    order by customer_id, m.id`
}

/** Each probe reports its scheduled tests every `everyMs`, at its own offset. Returns a way to stop them. */
export function startTesting(probes: SimulatedProbe[], everyMs = 1000): () => void {
  const testedMs = probes.map(() => runtime.wallMs())
  let turn = 0
  const timer = setInterval(() => {
    const n = turn++ % probes.length
    const nowMs = runtime.wallMs()
    probes[n]?.test(testedMs[n] ?? nowMs, nowMs)
    testedMs[n] = nowMs
  }, everyMs / probes.length)
  return () => clearInterval(timer)
}

type Timetable = { monitor_id: string; originMs: number; periodMs: number; first_slot: number }

/** The monitors' re-test delay. The re-test's result is there a second later. */
export const retestWaitS = sized(30, 1)
const retestMs = (retestWaitS + 1) * 1000
const selfCheckEveryMs = sized(selfCheckIntervalMsMin, 200)
const bodyOf = <T>(signed: string): T => decodeJwt<{ body: T }>(signed).body

export class SimulatedProbe {
  /** Resolves with the first manifest. */
  readonly connected: Promise<void>
  /** Counts of acknowledged and rejected results. */
  readonly counts = { taken: 0, refused: 0 }
  readonly #self: Enrolled
  readonly #socket: WebSocket
  readonly #sent = new Map<string, number>()
  readonly #waiting: TestResult[] = []
  readonly #failing = new Set<string>()
  #chunks = new Map<string, Timetable[] | undefined>()
  #installation = ''
  #closeReason: string | null = null
  #selfCheckedMs = 0
  #servers: ReadonlyMap<string, string> | null = null

  constructor(self: Enrolled, port: number) {
    this.#self = self
    this.#socket = new WebSocket(`ws://127.0.0.1:${port}/probe`)
    this.#socket.on('open', () =>
      this.send({ type: 'hello', probe_id: self.id, nonce: 'n'.repeat(32), version, boot_id: 'boot' }),
    )
    this.connected = new Promise((resolve, reject) => {
      this.#socket.on('close', (code, why) => {
        this.#closeReason = `${code} ${why}`
        reject(new Error(`closed: ${why}`))
      })
      this.#socket.on('message', (text) => {
        const frame = JSON.parse(String(text)) as CoordinatorFrame
        void this.#receive(frame)
        if (frame.type === 'manifest') resolve()
      })
    })
  }

  get assignments(): number {
    if (this.#closeReason !== null) throw new Error(`a probe was cut off: ${this.#closeReason}`)
    return [...this.#chunks.values()].reduce((sum, chunk) => sum + (chunk?.length ?? 0), 0)
  }

  get unreported(): number {
    return this.#waiting.length
  }

  /** From now on only these monitors fail: their server, given by its address, rejects every message. */
  failAt(servers: ReadonlyMap<string, string>): void {
    this.#servers = servers
  }

  #add(passed: TestResult): void {
    const address = this.#servers?.get(passed.monitor_id)
    if (address === undefined) return void this.#waiting.push(passed)
    const failed = failedTest(passed, address)
    this.#waiting.push(failed)
    if (failed.cause !== 'slot' || this.#failing.has(failed.monitor_id)) return
    this.#failing.add(failed.monitor_id)
    const again = {
      cause: 'retest',
      attempt: 2,
      first_test_id: failed.id,
      slot: null,
      slot_at: null,
    } as const
    setTimeout(
      () => this.#add({ ...passedTest(passed.monitor_id, 0, runtime.wallMs() - 1000), ...again }),
      retestMs,
    )
  }

  /** Reports the slots that began in this span. */
  test(fromMs: number, toMs: number): void {
    for (const chunk of this.#chunks.values())
      for (const { monitor_id, originMs, periodMs, first_slot } of chunk ?? []) {
        const slot = Math.ceil((fromMs - originMs) / periodMs)
        const startMs = originMs + slot * periodMs
        if (startMs < toMs && slot >= first_slot) this.#add(passedTest(monitor_id, slot, startMs))
      }
    void this.report()
  }

  /** Tests the monitors that have failed here once more, as a probe does during an incident. */
  testFailing(): void {
    const again = { cause: 'open', slot: null, slot_at: null } as const
    for (const id of this.#failing) this.#add({ ...passedTest(id, 0, runtime.wallMs() - 1000), ...again })
  }

  async report(): Promise<void> {
    if (this.#sent.size >= 2) return
    const controls = this.#selfChecks()
    if (this.#waiting.length + controls.length === 0) return
    const id = uuidv7(runtime)
    const results = this.#waiting.splice(0, resultsPerBatchMax)
    this.#sent.set(id, results.length)
    const health = { ...healthy, version, clock_offset_ms: 0 }
    const body = { boot_id: 'boot', health, results, overdues: [], lates: [], controls }
    this.send({ type: 'batch', id, batch: await seal('result_batch', body, { ...this.#signer(), id }) })
  }

  /** From `failAt` on, as often as a probe may. */
  #selfChecks() {
    const nowMs = runtime.wallMs()
    if (this.#servers === null || nowMs < this.#selfCheckedMs + selfCheckEveryMs) return []
    this.#selfCheckedMs = nowMs
    return [passedSelfCheck(nowMs)]
  }

  close(): void {
    this.#socket.terminate()
  }

  async #receive(frame: CoordinatorFrame): Promise<void> {
    switch (frame.type) {
      case 'challenge':
        this.#installation = decodeJwt(frame.proof).iss ?? ''
        return this.send({
          type: 'prove',
          proof: await seal('probe_proof', { nonce: frame.nonce }, this.#signer()),
        })
      case 'manifest': {
        const { page_hashes } = bodyOf<Manifest>(frame.manifest)
        this.#chunks = new Map(page_hashes.map((hash) => [hash, this.#chunks.get(hash)]))
        return this.send({
          type: 'want_pages',
          hashes: page_hashes.filter((hash) => !this.#chunks.get(hash)),
        })
      }
      case 'page': {
        const { assignments } = bodyOf<Chunk>(frame.page)
        const timetables = assignments.map(({ plan, epoch_ms, phase_ms, first_slot }) => ({
          monitor_id: plan.monitor_id,
          originMs: epoch_ms + phase_ms,
          periodMs: plan.period_s * 1000,
          first_slot,
        }))
        if (this.#chunks.has(frame.hash)) this.#chunks.set(frame.hash, timetables)
        return
      }
      case 'job': {
        const { id, cause, plan } = bodyOf<Job>(frame.job)
        const asJob = { cause: 'job', job_id: id, generation: null, slot: null, slot_at: null } as const
        if (cause !== 'routes') this.#add({ ...passedTest(plan.monitor_id, 0, runtime.wallMs()), ...asJob })
        return this.send({ type: 'job_taken', job_id: id })
      }
      case 'ack':
        this.counts.taken += (this.#sent.get(frame.batch_id) ?? 0) - frame.refused.length
        this.counts.refused += frame.refused.length
        this.#sent.delete(frame.batch_id)
        return this.#waiting.length < resultsPerBatchMax ? undefined : this.report()
      case 'error':
        throw new Error(`${frame.code}: ${frame.detail}`)
    }
  }

  #signer() {
    const { key, id } = this.#self
    return { key, issuer: id, audience: this.#installation, issuedAtMs: runtime.wallMs() }
  }

  send(frame: object): void {
    this.#socket.send(JSON.stringify({ v: 1, ...frame }))
  }
}
