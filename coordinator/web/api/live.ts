/**
 * Keeps the dashboard live: connect, load everything, then forward events. After a disconnect, it waits and
 * starts over. The stream opens before the load, so that no change is missed between the two.
 */
import { createParser, type EventSourceMessage } from 'eventsource-parser'
import type { StreamEvent } from '../state/state.ts'
import type { Api } from './client.ts'
import { type ApiError, needsSignIn } from './problem.ts'

export type LiveHandlers = {
  onConnecting(): void
  /** Loads the full state. The stream is already open and forwarding events. */
  load(): Promise<void>
  onLive(): void
  /** Called every `refreshMs` to poll data that has no events. */
  refresh(): Promise<void>
  onEvents(events: StreamEvent[]): void
  /** The connection was lost. `retryAtMs` uses this device's clock. */
  onLost(error: unknown, retryAtMs: number): void
  /** The API key was rejected, so retrying is pointless. */
  onRefused(error: ApiError): void
}

export type LiveRuntime = {
  wallMs(): number
  random(): number
  setTimer(delayMs: number, callback: () => void): () => void
}

/** The coordinator pings every 15 s: after three missed pings the connection is dead. */
export const silenceMsMax = 45_000
/** A coordinator without its database still pings, so only a successful read proves the data is live. */
const refreshMs = 20_000
/** Events are passed on in batches, so that a burst costs one redraw. */
const batchMs = 120
/** A resource is a few kilobytes, so a longer message cannot be from our coordinator. */
const messageLengthMax = 1024 * 1024
const eventNames = new Set([
  'result',
  'monitor',
  'incident',
  'finding',
  'server_finding',
  'installation_warning',
  'page',
  'probe',
])

/** 1, 2, 4 … 30 s, each plus up to a quarter, so that many screens do not reconnect in the same instant. */
export function retryDelayMs(failures: number, random: number): number {
  const base = Math.min(30_000, 1000 * 2 ** Math.max(0, failures - 1))
  return Math.round(base * (1 + random / 4))
}

/** Starts immediately. Returns a function that stops it. */
export function runLive(api: Api, runtime: LiveRuntime, handlers: LiveHandlers): () => void {
  const ended = new AbortController()
  void (async () => {
    let failures = 0
    while (!ended.signal.aborted) {
      handlers.onConnecting()
      const error = await follow(api, runtime, handlers, ended.signal, () => {
        failures = 0
      })
      if (ended.signal.aborted) return
      if (needsSignIn(error)) return handlers.onRefused(error)
      failures += 1
      const delayMs = retryDelayMs(failures, runtime.random())
      handlers.onLost(error, runtime.wallMs() + delayMs)
      await pause(runtime, delayMs, ended.signal)
    }
  })()
  return () => ended.abort()
}

/** Reads one connection until it is lost, and returns the error that ended it. */
async function follow(
  api: Api,
  runtime: LiveRuntime,
  handlers: LiveHandlers,
  signal: AbortSignal,
  onHealthy: () => void,
): Promise<unknown> {
  const connection = new AbortController()
  const end = () => connection.abort()
  signal.addEventListener('abort', end, { once: true })
  let cancelSilence = runtime.setTimer(silenceMsMax, end)
  let batch: StreamEvent[] = []
  let cancelBatch: (() => void) | undefined
  try {
    const body = await api.stream('/stream', connection.signal)
    const reader = body
      .pipeThrough(new TextDecoderStream() as ReadableWritablePair<string, Uint8Array>)
      .getReader()
    const loaded = handlers.load().then(async () => {
      onHealthy()
      handlers.onLive()
      for (;;) {
        await pause(runtime, refreshMs, connection.signal)
        if (connection.signal.aborted) return
        await handlers.refresh()
      }
    })
    // A failed load or refresh also closes the connection, so that all failures share one retry path.
    let loadError: unknown
    loaded.catch((error: unknown) => {
      loadError = error
      end()
    })
    const parser = createParser({
      maxBufferSize: messageLengthMax,
      onEvent: (message) => batch.push(...readStreamMessage(message)),
    })
    for (;;) {
      const { done, value } = await reader.read().catch(() => ({ done: true as const, value: undefined }))
      if (done) return loadError
      cancelSilence()
      cancelSilence = runtime.setTimer(silenceMsMax, end)
      parser.feed(value)
      if (batch.length === 0 || cancelBatch !== undefined) continue
      cancelBatch = runtime.setTimer(batchMs, () => {
        cancelBatch = undefined
        const events = batch
        batch = []
        handlers.onEvents(events)
      })
    }
  } catch (error) {
    return error
  } finally {
    cancelSilence()
    cancelBatch?.()
    signal.removeEventListener('abort', end)
    connection.abort()
  }
}

/** Runs `work` immediately. Calls during the following pause are merged into one run when the pause ends. */
export function throttle(
  runtime: Pick<LiveRuntime, 'setTimer'>,
  pauseMs: number,
  work: () => void,
): () => void {
  let asked: 'not' | 'once' | 'again' = 'not'
  const ask = () => {
    if (asked !== 'not') {
      asked = 'again'
      return
    }
    asked = 'once'
    work()
    runtime.setTimer(pauseMs, () => {
      const again = asked === 'again'
      asked = 'not'
      if (again) ask()
    })
  }
  return ask
}

/** When reads overlap, only the one that started last is applied. The others succeed or fail with it. */
export function lastWins<T>(read: () => Promise<T>, apply: (answer: T) => void): () => Promise<void> {
  let last = Promise.resolve()
  return () => {
    const own: Promise<void> = read().then(
      (answer) => (own === last ? void apply(answer) : last),
      (error: unknown) => (own === last ? Promise.reject(error) : last),
    )
    last = own
    return own
  }
}

/** Skips unknown events and broken JSON: a newer coordinator may send more than this page knows. */
export function readStreamMessage(message: EventSourceMessage): StreamEvent[] {
  if (!eventNames.has(message.event ?? '')) return []
  try {
    const resource: unknown = JSON.parse(message.data)
    const id =
      typeof resource === 'object' && resource !== null ? (resource as { id?: unknown }).id : undefined
    return typeof id === 'string' ? [{ kind: message.event, resource } as StreamEvent] : []
  } catch {
    return []
  }
}

function pause(runtime: LiveRuntime, delayMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      cancel()
      signal.removeEventListener('abort', end)
      resolve()
    }
    const cancel = runtime.setTimer(delayMs, end)
    signal.addEventListener('abort', end)
  })
}
