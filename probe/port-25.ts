/**
 * Tracks whether outbound port 25 works, which many hosting providers block by dropping packets. The state is
 * learned from the connections that tests make, without contacting any other server.
 */
import { dayMs, hourMs, minuteMs } from '../common/durations.ts'
import type { Runtime } from '../common/runtime.ts'
import type { NotePort25 } from '../common/smtp/try-hosts.ts'
import type { Abilities } from '../common/wire/results.ts'
import type { Store } from './store.ts'

/** `silent`: the most recent addresses that timed out since a server last answered. */
export type Port25Record = { answeredMs: number; silent: string[] }

const silentMin = 2
const silentMax = 3
const retryMs = 10 * minuteMs

/**
 * One timeout may just be a server that is down. An answer counts for a day, so that an outage does not look
 * like a block.
 */
export function port25Of({ answeredMs, silent }: Port25Record, nowMs: number): Abilities['port_25'] {
  if (nowMs - answeredMs < dayMs) return 'open'
  return silent.length >= silentMin ? 'blocked' : 'unknown'
}

export function readPort25(database: Store['database']): Port25Record {
  const json = database.prepare('SELECT json FROM port_25').get()?.json
  return json === undefined ? { answeredMs: 0, silent: [] } : JSON.parse(String(json))
}

type Options = {
  runtime: Runtime
  store: Store
  /** Connects to port 25 of this address, which results in a call to `note`. Never rejects. */
  retry: (address: string, signal: AbortSignal) => Promise<void>
}

export class Port25 {
  readonly #options: Options
  readonly #stopping = new AbortController()
  #record: Port25Record
  #answeredMs: number
  #cancelRetry = (): void => {}

  constructor(options: Options) {
    const { database } = options.store
    database.exec('CREATE TABLE IF NOT EXISTS port_25 (id INTEGER PRIMARY KEY, json TEXT NOT NULL)')
    this.#options = options
    this.#record = readPort25(database)
    this.#answeredMs = this.#record.answeredMs
    this.#planRetry()
  }

  state(): Abilities['port_25'] {
    return port25Of(this.#record, this.#options.runtime.wallMs())
  }

  /** When a server last answered, or 0. After a restart, this may be up to an hour too early. */
  answeredMs(): number {
    return this.#answeredMs
  }

  readonly note: NotePort25 = (address, what) => {
    const { answeredMs, silent } = this.#record
    const nowMs = this.#options.runtime.wallMs()
    if (what === 'answered') {
      this.#answeredMs = nowMs
      // Write once an hour, not once per test.
      if (Math.abs(nowMs - answeredMs) > hourMs) this.#save({ answeredMs: nowMs, silent: [] })
    } else if (this.state() !== 'open' && !silent.includes(address))
      this.#save({ answeredMs, silent: [...silent, address].slice(-silentMax) })
  }

  stop(): void {
    this.#stopping.abort()
    this.#cancelRetry()
  }

  #save(record: Port25Record): void {
    this.#record = record
    if (this.#stopping.signal.aborted) return
    this.#planRetry()
    try {
      this.#options.store.database
        .prepare('INSERT OR REPLACE INTO port_25 (id, json) VALUES (1, ?)')
        .run(JSON.stringify(record))
    } catch {
      // A full disk must not fail the calling test. The state is relearned after a restart.
    }
  }

  /** Retries are needed because a blocked probe may have no assignments that would reveal an opened port. */
  #planRetry(): void {
    const { runtime, retry } = this.#options
    this.#cancelRetry()
    if (this.state() !== 'blocked') return
    this.#cancelRetry = runtime.setTimer(retryMs, () => {
      for (const address of this.#record.silent) void retry(address, this.#stopping.signal)
      this.#planRetry()
    })
  }
}
