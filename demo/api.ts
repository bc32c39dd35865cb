/** A small HTTP API client for the scripts that set up the demo. Its errors quote the server's response. */
import { causeMessage } from '../common/errors.ts'
import { type Runtime, sleep } from '../common/runtime.ts'

export type Api = {
  get<T>(path: string): Promise<T>
  post<T>(path: string, body: unknown): Promise<T>
  patch<T>(path: string, body: unknown): Promise<T>
  delete(path: string): Promise<void>
}

/** The request got no response, or one that asks to try again. */
class Busy extends Error {}

const busyStatuses = [408, 429, 503]
const retryMs = 1000

/** `timeoutMs` null: no limit. */
export function createApi(baseUrl: string, key: string, timeoutMs: number | null = 15_000): Api {
  const call = async <T>(method: string, path: string, body?: unknown): Promise<T> => {
    const unanswered = (cause: unknown): never => {
      throw new Busy(`${method} ${path} got no response: ${causeMessage(cause)}`, { cause })
    }
    const response = await fetch(`${baseUrl}${path}`, {
      method,
      headers: {
        authorization: `Bearer ${key}`,
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      signal: timeoutMs === null ? null : AbortSignal.timeout(timeoutMs),
    }).catch(unanswered)
    const text = await response.text().catch(unanswered)
    if (response.ok) return (text === '' ? undefined : JSON.parse(text)) as T
    const message = `${method} ${path} returned ${response.status}: ${text.slice(0, 500)}`
    throw busyStatuses.includes(response.status) ? new Busy(message) : new Error(message)
  }
  return {
    get: (path) => call('GET', path),
    post: (path, body) => call('POST', path, body),
    patch: (path, body) => call('PATCH', path, body),
    delete: (path) => call('DELETE', path),
  }
}

/** Repeats `step`, which must reuse whatever exists, for as long as the coordinator is too busy for it. */
export async function patiently<T>(
  step: () => Promise<T>,
  runtime: Runtime,
  onBusy: (reason: string) => void,
): Promise<T> {
  for (;;) {
    try {
      return await step()
    } catch (error) {
      if (!(error instanceof Busy)) throw error
      onBusy(error.message)
      await sleep(runtime, retryMs)
    }
  }
}
