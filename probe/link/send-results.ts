/**
 * Sends spooled records to the coordinator in batches, which are signed when sent. Records are kept until
 * they are acknowledged.
 *
 *   put ─► wake ─► gather ─► batch, with the probe's health ─► ack ─► settled
 *
 * An unacknowledged batch ends the session. The next session resends all unacknowledged records, and the
 * coordinator deduplicates them by id.
 */

import { healthReportMsMax, resultsPerBatchMax } from '../../common/limits.ts'
import type { Logger } from '../../common/log.ts'
import { type Runtime, uuidv7 } from '../../common/runtime.ts'
import { type CoordinatorFrame, type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import type { Health } from '../../common/wire/results.ts'
import { seal } from '../../common/wire/seal.ts'
import { sortRecords } from './batch.ts'
import type { Identity } from './identity.ts'
import { toCoordinator } from './parties.ts'
import type { Spool } from './spool.ts'

/** Lets simultaneous records share a batch, with no noticeable delay. */
const gatherMs = 20
/** Routine results wait longer, because signing, sending and committing cost the same for any batch size. */
const gatherRoutineMs = 1000
/** An IMAP inbox is still connecting when the first session opens, which readiness shows as a failure. */
const healthWithoutInboxMs = 3000
const acknowledgementMsMax = 30_000
/** Two, so that the next batch is signed and sent while the coordinator commits the previous one. */
const inFlightMax = 2
/** Stays well below `frameBytesMax`, even after base64 adds a third. */
const batchBytesMax = 512 * 1024

export type ReporterOptions = {
  runtime: Runtime
  spool: Spool
  identity: Pick<Identity, 'probeId' | 'keyPair' | 'installation'>
  health: () => Health
  /** Returns false if no session is open. */
  send: (frame: ProbeFrame) => boolean
  /** Ends a session in which batches are not acknowledged. */
  restart: (why: string) => void
  logger: Logger
}

type Batch = { seqs: number[]; cancelTimeout: () => void }

export class Reporter {
  readonly #options: ReporterOptions
  readonly #inFlight = new Map<string, Batch>()
  /** The open session. Each gets a new object, so leftover work from the previous one can be detected. */
  #session: object | undefined
  /** Everything up to here has been sent in this session. */
  #sentSeq = 0
  #healthDue = false
  #pumping = false
  #asked = false
  #wake: { atMs: number; cancel: () => void } | undefined
  #cancelHealth = (): void => {}
  #idle: (() => void)[] = []
  readonly #counts = { batches: 0, acknowledged: 0, refused: 0, malformed: 0 }

  constructor(options: ReporterOptions) {
    this.#options = options
  }

  counts(): Readonly<{ batches: number; acknowledged: number; refused: number; malformed: number }> {
    return this.#counts
  }

  /** Call after adding records to the spool. */
  wake(isRoutine = false): void {
    const { runtime } = this.#options
    const waitMs = isRoutine ? gatherRoutineMs : gatherMs
    const atMs = runtime.monotonicMs() + waitMs
    if (this.#session === undefined || (this.#wake !== undefined && this.#wake.atMs <= atMs)) return
    this.#wake?.cancel()
    const cancel = runtime.setTimer(waitMs, () => {
      this.#wake = undefined
      void this.#pump()
    })
    this.#wake = { atMs, cancel }
  }

  /** Call when the coordinator should not wait for the next health report. */
  reportHealth(): void {
    this.#healthDue = true
    this.wake()
  }

  /** Call when a session opens. Resends all unacknowledged records, along with the probe's health. */
  opened(): void {
    this.closed()
    this.#session = {}
    this.#healthDue = true
    void this.#pump()
  }

  closed(): void {
    this.#session = undefined
    this.#sentSeq = 0
    for (const batch of this.#inFlight.values()) batch.cancelTimeout()
    this.#inFlight.clear()
    this.#wake?.cancel()
    this.#wake = undefined
    this.#cancelHealth()
    this.#reportIdle()
  }

  acknowledged(ack: Extract<CoordinatorFrame, { type: 'ack' }>): void {
    const batch = this.#inFlight.get(ack.batch_id)
    if (batch === undefined) return
    this.#inFlight.delete(ack.batch_id)
    batch.cancelTimeout()
    this.#counts.acknowledged += batch.seqs.length - ack.refused.length
    this.#counts.refused += ack.refused.length
    for (const { id, code, detail } of ack.refused) {
      this.#options.logger.error(
        { record: id, code },
        `the coordinator rejected a record, which will not be sent again: ${detail}`,
      )
    }
    try {
      this.#options.spool.settle(batch.seqs)
    } finally {
      // Health reports must go on while the disk is full.
      this.#reportIdle()
      void this.#pump()
    }
  }

  /** Resolves when everything has been acknowledged, or when there is no session. */
  async drained(): Promise<void> {
    if (this.#isIdle()) return
    void this.#pump()
    await new Promise<void>((resolve) => this.#idle.push(resolve))
  }

  async #pump(): Promise<void> {
    // A call during a run triggers one more pass, because there may be new records.
    this.#asked = true
    if (this.#pumping) return
    this.#pumping = true
    while (this.#asked) {
      this.#asked = false
      while (await this.#sendNext());
    }
    this.#pumping = false
  }

  /** False when there is nothing to do before the next wake, acknowledgement or session. */
  async #sendNext(): Promise<boolean> {
    const { runtime, spool, identity, health, send, restart } = this.#options
    const session = this.#session
    if (session === undefined || this.#inFlight.size >= inFlightMax) return false
    const records = spool.next({
      afterSeq: this.#sentSeq,
      rowsMax: resultsPerBatchMax,
      bytesMax: batchBytesMax,
    })
    if (records.length === 0 && !this.#healthDue) return false
    this.#sentSeq = records.at(-1)?.seq ?? this.#sentSeq
    this.#healthDue = false
    const { body, seqs, malformed } = sortRecords(records)
    this.#dropMalformed(malformed)
    const id = uuidv7(runtime)
    const reported = health()
    const batch = await seal(
      'result_batch',
      { boot_id: runtime.bootId, health: reported, ...body },
      { ...toCoordinator(identity, runtime.wallMs()), id },
    )
    if (session !== this.#session) return true
    const cancelTimeout = runtime.setTimer(acknowledgementMsMax, () =>
      restart('a batch of results was not acknowledged in time'),
    )
    this.#inFlight.set(id, { seqs, cancelTimeout })
    this.#counts.batches += 1
    send({ v: wireVersion, type: 'batch', id, batch })
    this.#scheduleHealth(reported.inbox_ok ? healthReportMsMax : healthWithoutInboxMs)
    return true
  }

  /**
   * Drops records that this or an older version wrote incorrectly. The coordinator would otherwise reject
   * their whole batch forever.
   */
  #dropMalformed(malformed: readonly { seq: number; id: string; why: string }[]): void {
    if (malformed.length === 0) return
    for (const { id, why } of malformed) {
      this.#options.logger.error(
        { record: id, code: 'RESULT_MALFORMED' },
        `a record cannot be sent and is lost: ${why}`,
      )
    }
    this.#counts.malformed += malformed.length
    this.#options.spool.settle(malformed.map(({ seq }) => seq))
  }

  #scheduleHealth(afterMs: number): void {
    this.#cancelHealth()
    this.#cancelHealth = this.#options.runtime.setTimer(afterMs, () => {
      this.#healthDue = true
      void this.#pump()
    })
  }

  #isIdle(): boolean {
    return this.#session === undefined || this.#options.spool.depth() === 0
  }

  #reportIdle(): void {
    if (!this.#isIdle()) return
    for (const resolve of this.#idle.splice(0)) resolve()
  }
}
