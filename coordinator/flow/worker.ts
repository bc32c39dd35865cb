/**
 * A loop that polls the database for due work. A database notification or the next due time only shortens the
 * wait for the next poll, so a lost notification costs a second at most.
 */

import type { Logger } from '../../common/log.ts'
import type { Runtime } from '../../common/runtime.ts'
import { reportFailure } from '../background.ts'
import type { Due } from '../store/db/clock.ts'

export type Worker = {
  /** Looks for work now. */
  wake(): void
  /** When it last finished a piece of work or found none due, by the monotonic clock. */
  progressMs(): number
  /** Finishes what is running and takes no more work. */
  stop(): Promise<void>
}

export type WorkerOptions = {
  name: string
  runtime: Runtime
  logger: Logger
  /** Does one piece of due work; false if there was none. */
  runOne: () => Promise<boolean>
  nextDue: () => Promise<Due | null>
  /** How many pieces may run side by side. */
  concurrency: number
}

const pollMs = 1_000
const pauseAfterErrorMs = 500

/** The lanes are independent, so slow work, such as an unresponsive gateway, blocks only one lane. */
export function startWorker(options: WorkerOptions): Worker {
  const lanes = Array.from({ length: options.concurrency }, () => startLane(options))
  return {
    wake() {
      for (const lane of lanes) lane.wake()
    },
    progressMs: () => Math.max(...lanes.map((lane) => lane.progressMs())),
    async stop() {
      await Promise.all(lanes.map((lane) => lane.stop()))
    },
  }
}

function startLane({ name, runtime, logger, runOne, nextDue }: WorkerOptions): Worker {
  let stopping = false
  let woken = false
  let progressMs = runtime.monotonicMs()
  let wakeUp: () => void = () => {}

  const pause = async (delayMs: number) => {
    if (woken || stopping) return
    await new Promise<void>((resolve) => {
      const cancel = runtime.setTimer(delayMs, resolve)
      wakeUp = () => {
        cancel()
        resolve()
      }
    })
  }
  const loop = async () => {
    while (!stopping) {
      woken = false
      try {
        while (!stopping && (await runOne())) progressMs = runtime.monotonicMs()
        const due = await nextDue()
        // Work that is due but cannot be claimed does not count as progress: another transaction holds its
        // lock.
        if (due === null || due.due_ms > due.now_ms) progressMs = runtime.monotonicMs()
        await pause(due === null ? pollMs : Math.min(pollMs, Math.max(5, due.due_ms - due.now_ms)))
      } catch (error) {
        if (stopping) return
        reportFailure(logger, name, error)
        await pause(pauseAfterErrorMs)
      }
    }
  }
  const finished = loop()
  return {
    wake() {
      woken = true
      wakeUp()
    },
    progressMs: () => progressMs,
    async stop() {
      stopping = true
      wakeUp()
      await finished
    },
  }
}
