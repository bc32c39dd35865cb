/** Notices from outside that a thread no longer runs its event loop. */
import { readFileSync } from 'node:fs'
import type { Runtime } from '../runtime.ts'

/** How often the watched thread shows that it runs. */
export const beatMs = 2_000
const checkMs = 5_000
export const hangMs = 60_000

type Watched = {
  /** A number that changes with each beat. */
  beats(): number
  /** For how long the thread has been ready to run and had no CPU, in total. */
  cpuWaitMs(): number
}

/**
 * Calls `onHang` once for each time that the beats stop for a minute. Time in which the machine was suspended
 * or too busy to run the thread does not count. Returns the function that ends the watch.
 */
export function watchForHangs(runtime: Runtime, watched: Watched, onHang: () => void): () => void {
  let beats = watched.beats()
  let silence: { hungMs: number; cpuWaitMs: number; isReported: boolean } | null = null
  const check = () => {
    cancel = runtime.setTimer(checkMs, check)
    const before = beats
    beats = watched.beats()
    if (beats !== before) {
      silence = null
      return
    }
    const cpuWaitMs = watched.cpuWaitMs()
    silence ??= { hungMs: 0, cpuWaitMs, isReported: false }
    // Checks are counted instead of read from a clock, because they stop along with the machine.
    silence.hungMs += checkMs - (cpuWaitMs - silence.cpuWaitMs)
    silence.cpuWaitMs = cpuWaitMs
    if (silence.hungMs < hangMs || silence.isReported) return
    silence.isReported = true
    onHang()
  }
  let cancel = runtime.setTimer(checkMs, check)
  return () => cancel()
}

/** Of the process's main thread. Always 0 where the kernel does not tell. */
export function readCpuWaitMs(pid: number | 'self'): number {
  try {
    const [, waitNs] = readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ')
    return Number(waitNs) / 1e6 || 0
  } catch {
    return 0
  }
}
