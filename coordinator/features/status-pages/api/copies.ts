/**
 * A cache of rendered status pages. A page is reloaded only while it has visitors, and at most once per
 * `refreshMs`. A customer's pages are loaded one at a time, with a pause between them.
 */

import { KeyedLimiter } from '../../../../common/keyed-limiter.ts'
import { type Runtime, sleep } from '../../../../common/runtime.ts'

export const refreshMs = 15_000
/** The current status in an older copy is treated as unknown. */
export const trustedMs = 60_000
/** How long visitors wait for a page that has no recent copy. A worker process may have to start first. */
export const waitMsMax = 5_000
const restMsMax = 1_000
export const copiesBytesMax = 64 * 1024 * 1024

/** `stale` holds the same files with the current status shown as unknown. */
export type Copy<Files> = { files: Files; stale: Files; bytes: number }

type Entry<Files> = {
  copy: (Copy<Files> & { readMs: number }) | null
  triedMs: number
  /** Set during a read. Resolves when the read ends, or after `waitMsMax`. */
  awaited: Promise<void> | null
  /** The page has changed since that read began. */
  isOutdated: boolean
}

export class Copies<Files> {
  /** Ordered by the time of the last read, oldest first. */
  readonly #entries = new Map<string, Entry<Files>>()
  readonly #runtime: Runtime
  readonly #read: (id: string) => Promise<Copy<Files> | null>
  /** Keyed by customer. */
  readonly #reads = new KeyedLimiter({ runningPerKeyMax: 1 })
  #bytes = 0

  /** `read` returns null for a page that must no longer be shown. If it throws, the old copy is kept. */
  constructor(runtime: Runtime, read: (id: string) => Promise<Copy<Files> | null>) {
    this.#runtime = runtime
    this.#read = read
  }

  /** Resolves to null if there is no copy and none could be made in time. */
  get(id: string, customerId: string): Files | Promise<Files | null> {
    const entry = this.#entries.get(id) ?? this.#add(id)
    if (entry.awaited === null && this.#ageOf(entry.triedMs) >= refreshMs)
      this.#refresh(id, customerId, entry)
    return this.#trusted(entry) ?? this.#wait(entry)
  }

  /** The copy is not kept even as a fallback, because it may contain what its owner has withdrawn. */
  forget(id: string): void {
    const entry = this.#entries.get(id)
    if (entry === undefined) return
    this.#keep(entry, null)
    entry.isOutdated = true
    if (entry.awaited === null) this.#entries.delete(id)
  }

  #add(id: string): Entry<Files> {
    const entry = { copy: null, triedMs: Number.NEGATIVE_INFINITY, awaited: null, isOutdated: false }
    this.#entries.set(id, entry)
    return entry
  }

  #ageOf(atMs: number): number {
    return this.#runtime.monotonicMs() - atMs
  }

  #trusted({ copy }: Entry<Files>): Files | null {
    return copy !== null && this.#ageOf(copy.readMs) < trustedMs ? copy.files : null
  }

  async #wait(entry: Entry<Files>): Promise<Files | null> {
    await entry.awaited
    return this.#trusted(entry) ?? entry.copy?.stale ?? null
  }

  #refresh(id: string, customerId: string, entry: Entry<Files>): void {
    entry.awaited = new Promise((release) => {
      const cancel = this.#runtime.setTimer(waitMsMax, release)
      const enqueue = () => {
        void this.#reads.run(customerId, async () => {
          const startedMs = this.#runtime.monotonicMs()
          await this.#fill(id, entry, startedMs)
          if (entry.isOutdated) enqueue()
          else {
            entry.awaited = null
            cancel()
            release()
          }
          const restMs = Math.min(this.#ageOf(startedMs), restMsMax)
          if (restMs > 0) await sleep(this.#runtime, restMs)
        })
      }
      enqueue()
    })
  }

  async #fill(id: string, entry: Entry<Files>, readMs: number): Promise<void> {
    entry.isOutdated = false
    const copy = await this.#read(id).catch(() => undefined)
    entry.triedMs = this.#runtime.monotonicMs()
    if (copy === undefined || entry.isOutdated) return
    this.#keep(entry, copy && { ...copy, readMs })
    this.#entries.delete(id)
    this.#entries.set(id, entry)
    for (const [otherId, other] of this.#entries) {
      if (this.#bytes <= copiesBytesMax) break
      if (other.awaited === null) this.forget(otherId)
    }
  }

  #keep(entry: Entry<Files>, copy: Entry<Files>['copy']): void {
    this.#bytes += (copy?.bytes ?? 0) - (entry.copy?.bytes ?? 0)
    entry.copy = copy
  }
}
