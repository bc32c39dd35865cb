/**
 * The only place that reads a clock or draws randomness. Everything else receives a `Runtime`, so that tests
 * and the simulator can supply their own.
 */
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'

export type Runtime = {
  /** UTC wall clock, milliseconds since the epoch. For display, signatures and schedules; it may jump. */
  wallMs(): number
  /** Milliseconds since boot. Never jumps. Processes may compare it under the same `bootId`. */
  monotonicMs(): number
  /** Identifies the boot that `monotonicMs` counts from. */
  readonly bootId: string
  randomBytes(length: number): Uint8Array
  /** Calls back once after `delayMs`, never before; the returned function cancels. */
  setTimer(delayMs: number, callback: () => void): () => void
}

/** One moment by both clocks. */
export type Instant = { wallMs: number; monotonicMs: number }

export const instantNow = (runtime: Pick<Runtime, 'wallMs' | 'monotonicMs'>): Instant => ({
  wallMs: runtime.wallMs(),
  monotonicMs: runtime.monotonicMs(),
})

/** In [0, 1). */
export const randomFraction = (runtime: Pick<Runtime, 'randomBytes'>): number =>
  Buffer.from(runtime.randomBytes(4)).readUInt32BE() / 2 ** 32

let unusedRandom = Buffer.alloc(0)

/** Asks the system for many at once, because a call costs more than the rest of an id. None is reused. */
function takeRandomBytes(length: number): Uint8Array {
  if (unusedRandom.length < length) unusedRandom = randomBytes(Math.max(length, 4096))
  const taken = Buffer.alloc(length)
  unusedRandom.copy(taken)
  unusedRandom.fill(0, 0, length)
  unusedRandom = unusedRandom.subarray(length)
  return taken
}

/** setTimeout accepts at most 2^31-1 ms, and fires immediately for more. */
const timerDelayMsMax = 2 ** 31 - 1

export const systemRuntime: Runtime = {
  wallMs: () => Date.now(),
  monotonicMs: () => Number(process.hrtime.bigint() / 1000n) / 1000,
  bootId: readBootId(),
  randomBytes: takeRandomBytes,
  setTimer(delayMs, callback) {
    // Add 1 ms, because Node counts from the last whole millisecond and could fire before anything is due.
    const wholeMs = Math.ceil(Math.max(0, delayMs)) + 1
    const timer = setTimeout(callback, Math.min(wholeMs, timerDelayMsMax))
    return () => clearTimeout(timer)
  },
}

function readBootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch {
    // Without the system's boot id no duration can be measured across a restart. A fresh name makes that
    // clear.
    return `process-${randomBytes(8).toString('hex')}`
  }
}

/** Resolves after `delayMs`, or rejects with the signal's reason. */
export function sleep(runtime: Runtime, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason)
    const cancel = runtime.setTimer(delayMs, () => {
      signal?.removeEventListener('abort', abort)
      resolve()
    })
    const abort = () => {
      cancel()
      reject(signal?.reason)
    }
    signal?.addEventListener('abort', abort, { once: true })
  })
}

type Source = Pick<Runtime, 'wallMs' | 'randomBytes'>
const newest = new WeakMap<Source, { ms: number; count: number }>()
const countMax = 0xfff

/**
 * UUID version 7 (RFC 9562 §5.7), sorted by the time of its creation. Within one millisecond a counter keeps
 * the order (§6.2, method 1), so that log entries of one moment stay in order.
 */
export function uuidv7(runtime: Source): string {
  const bytes = Buffer.alloc(16)
  bytes.set(runtime.randomBytes(16))
  const ms = runtime.wallMs()
  const before = newest.get(runtime)
  const count =
    before?.ms === ms ? Math.min(before.count + 1, countMax) : bytes.readUInt16BE(6) & (countMax >> 1)
  newest.set(runtime, { ms, count })
  bytes.writeUIntBE(ms, 0, 6)
  bytes.writeUInt16BE(0x7000 | count, 6)
  bytes[8] = 0x80 | ((bytes[8] ?? 0) & 0x3f)
  const hex = bytes.toString('hex')
  // `join` creates one flat string instead of a rope of nine pieces.
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-')
}
