import { useCallback, useEffect, useRef, useState } from 'preact/hooks'
import { type Loader, startLoader } from '../api/loader.ts'
import { errorSentence, isTemporary } from '../api/problem.ts'
import { browser } from '../browser.ts'
import { useSession } from './session.tsx'

/** The whole page shares one timer, so that all relative times update together. */
const listeners = new Set<() => void>()
let cancelTick: (() => void) | undefined

function tick(): void {
  cancelTick = listeners.size === 0 ? undefined : browser.setTimer(1000 - (browser.wallMs() % 1000), tick)
  for (const listener of listeners) listener()
}

/** The coordinator's time in milliseconds, updated every second. */
export function useNow(): number {
  const { serverOffsetMs } = useSession()
  const [wallMs, setWallMs] = useState(browser.wallMs)
  useEffect(() => {
    const listener = () => setWallMs(browser.wallMs())
    listeners.add(listener)
    if (cancelTick === undefined) tick()
    return () => {
      listeners.delete(listener)
    }
  }, [])
  return wallMs + serverOffsetMs
}

/** The part of a list that was not loaded. `search` is null if it cannot be searched. */
export type Rest = {
  listed: number
  search: { what: string; text: string; setText(text: string): void; outcome: string | null } | null
}

export type Loading<T> =
  | { state: 'loading' }
  /** `failure`: why the value could not be renewed. It is being tried again. */
  | { state: 'ready'; value: T; rest?: Rest | undefined; failure?: string }
  | { state: 'failed'; sentence: string }

/**
 * Loads when `key` changes, and again when the returned function is called. The result of a superseded load
 * is dropped. A temporary failure is retried, and keeps what was loaded before. Nothing is loaded while `key`
 * is null. A new `version` renews the value once the current load has ended, so that requests to a slow
 * coordinator neither pile up nor supersede each other.
 */
export function useLoad<T>(
  load: () => Promise<T>,
  key: string | null,
  version: string | number = '',
): [Loading<T>, () => void] {
  const [loading, setLoading] = useState<Loading<T>>({ state: 'loading' })
  const [round, setRound] = useState(0)
  const latest = useRef(load)
  latest.current = load
  const running = useRef<{ loader: Loader; version: string | number } | null>(null)
  // Incrementing `round` triggers a reload.
  useEffect(() => {
    if (key === null) return
    const loader = startLoader(browser, () => latest.current(), {
      onValue: (value) => setLoading({ state: 'ready', value }),
      onError(error) {
        const sentence = errorSentence(error)
        setLoading((old) =>
          old.state === 'ready' && isTemporary(error)
            ? { ...old, failure: sentence }
            : { state: 'failed', sentence },
        )
      },
    })
    running.current = { loader, version }
    return loader.stop
  }, [key, round])
  useEffect(() => {
    if (running.current === null || running.current.version === version) return
    running.current.version = version
    running.current.loader.renew()
  }, [version])
  return [loading, useCallback(() => setRound((value) => value + 1), [])]
}

/** A `version` for `useLoad` that changes every `everyMs`. */
export const useRound = (everyMs: number): number => Math.floor(useNow() / everyMs)

/**
 * Like `useLoad`, and loads again `everyMs` after each answer, so that requests to a slow coordinator never
 * overlap. It stops once `isFinal` holds.
 */
export function usePoll<T>(
  load: () => Promise<T>,
  key: string | null,
  everyMs: number,
  isFinal = (_: T) => false,
): [Loading<T>, () => void] {
  const [loading, reload] = useLoad(load, key)
  useEffect(() => {
    if (loading.state !== 'ready' || loading.failure !== undefined || isFinal(loading.value)) return
    return browser.setTimer(everyMs, reload)
  }, [loading])
  return [loading, reload]
}

/** Debounces a value, so that a search does not run on every keystroke. */
export function useDebounced<T extends string>(value: T, delayMs: number): T {
  const [debounced, setDebounced] = useState(value)
  useEffect(() => browser.setTimer(delayMs, () => setDebounced(value)), [value, delayMs])
  return debounced
}

export type ActionState =
  { state: 'idle' } | { state: 'busy' } | { state: 'done' } | { state: 'failed'; sentence: string }

/** Tracks a button's action: busy while it runs, with an error message if it fails. */
export function useAction(run: () => Promise<unknown>): [ActionState, () => void] {
  const [doing, setDoing] = useState<ActionState>({ state: 'idle' })
  const start = () => {
    if (doing.state === 'busy') return
    setDoing({ state: 'busy' })
    run().then(
      () => setDoing({ state: 'done' }),
      (error: unknown) => setDoing({ state: 'failed', sentence: errorSentence(error) }),
    )
  }
  return [doing, start]
}
