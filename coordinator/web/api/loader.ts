/** Keeps one value loaded, with at most one request under way. */
import { retryDelayMs } from './live.ts'
import { isTemporary } from './problem.ts'

type Timers = { setTimer(delayMs: number, run: () => void): () => void; random(): number }
type Listener<T> = { onValue(value: T): void; onError(error: unknown): void }

export type Loader = {
  /** Loads again, after the request or back-off that is under way. */
  renew(): void
  stop(): void
}

/** A temporary failure is retried with back-off. */
export function startLoader<T>(timers: Timers, load: () => Promise<T>, listener: Listener<T>): Loader {
  let state: 'idle' | 'busy' | 'outdated' | 'stopped' = 'idle'
  let cancelRetry = () => {}
  const settle = () => {
    if (state === 'outdated') attempt(1)
    else state = 'idle'
  }
  const attempt = (count: number): void => {
    state = 'busy'
    load().then(
      (value) => {
        if (state === 'stopped') return
        listener.onValue(value)
        settle()
      },
      (error: unknown) => {
        if (state === 'stopped') return
        listener.onError(error)
        if (!isTemporary(error)) return settle()
        cancelRetry = timers.setTimer(retryDelayMs(count, timers.random()), () => attempt(count + 1))
      },
    )
  }
  attempt(1)
  return {
    renew() {
      if (state === 'idle') attempt(1)
      else if (state === 'busy') state = 'outdated'
    },
    stop() {
      state = 'stopped'
      cancelRetry()
    },
  }
}
