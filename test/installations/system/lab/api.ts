/**
 * Mailscout's API, typed as far as the cases need it. It is reached over a relay that no network fault
 * breaks.
 */
import type { HttpAnswer, HttpCall, HttpClient } from './http.ts'

export type Decision = 'pending' | 'up' | 'slow' | 'suspected' | 'partial' | 'down' | 'unconfirmed'
export type Verdict = {
  probe_id: string
  region: string
  verdict: string
  reason: string
  rtt_ms: number | null
}

export type Monitor = {
  id: string
  name: string
  period_s: number
  decision: Decision
  decision_reason: string
  incident_id: string | null
  verdicts: Verdict[]
  notices: { kind: string; text: string }[]
  routes: { mx: string; family: string; standing: string; tested_at: string }[]
  detection_bound_s: number
  detection_bound_now_s: number | null
  forward_address: string | null
}

export type Result = {
  id: string
  probe_id: string
  region: string
  cause: 'slot' | 'retest' | 'open' | 'job'
  slot_at: string | null
  started_at: string
  sent_at: string | null
  returned_at: string | null
  stamp_at: string | null
  late_returned_at: string | null
  outcome: string
  rtt_ms: number | null
  stages: { name: string; ms: number }[]
  detail: { attempts?: number; server_words?: string; mx?: string; via?: string; filed_as_junk?: boolean }
}

export type Incident = {
  id: string
  code: string
  kind: 'down' | 'unconfirmed'
  opened_at: string
  resolved_at: string | null
  cause: { outcome: string; text: string }
  vantages: { region: string; verdict: string; outcome: string | null }[]
}

export type Notification = { kind: string; step: number; address: string; state: string; text: string }
export type Probe = {
  id: string
  region: string
  state: 'pending' | 'connected' | 'lost' | 'retired'
  return_address: string | null
}
export type Problem = {
  status: number
  code: string
  detail: string
  errors?: { field: string; message: string }[]
}

export class Api {
  readonly #client: HttpClient
  readonly #key: string

  constructor(client: HttpClient, key: string) {
    this.#client = client
    this.#key = key
  }

  /** Returns the response whatever its status. Headers given here take precedence. */
  call(path: string, call: HttpCall = {}): Promise<HttpAnswer> {
    return this.#client.call(path, {
      ...call,
      headers: { authorization: `Bearer ${this.#key}`, ...call.headers },
    })
  }

  /** Throws with the server's own explanation if the call fails. */
  async get<T>(path: string, call: Pick<HttpCall, 'timeoutMs'> = {}): Promise<T> {
    return await this.#must<T>('GET', path, undefined, call)
  }

  async post<T>(path: string, body: unknown, call?: HttpCall): Promise<T> {
    return await this.#must<T>('POST', path, body, call)
  }

  async put<T>(path: string, body: unknown, call?: HttpCall): Promise<T> {
    return await this.#must<T>('PUT', path, body, call)
  }

  async patch<T>(path: string, body: unknown): Promise<T> {
    return await this.#must<T>('PATCH', path, body)
  }

  async delete(path: string): Promise<void> {
    await this.#must('DELETE', path)
  }

  async list<T>(path: string): Promise<T[]> {
    return (await this.get<{ data: T[] }>(path)).data
  }

  /** Every page of a list. */
  async all<T>(path: string): Promise<T[]> {
    const items: T[] = []
    for (let query = ''; ;) {
      const page = await this.get<{ data: T[]; next_cursor: string | null }>(`${path}?limit=500${query}`)
      items.push(...page.data)
      if (page.next_cursor === null) return items
      query = `&cursor=${encodeURIComponent(page.next_cursor)}`
    }
  }

  async #must<T>(method: string, path: string, body?: unknown, call: HttpCall = {}): Promise<T> {
    const answer = await this.call(path, { ...call, method, ...(body === undefined ? {} : { body }) })
    if (answer.status >= 300)
      throw new Error(`${method} ${path} was answered ${answer.status}: ${answer.text.slice(0, 500)}`)
    return answer.json as T
  }
}
