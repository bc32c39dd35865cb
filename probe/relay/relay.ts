/** Sends test messages through the relay, and decides whether a rejection is the customer's fault or ours. */

import { isVerified } from '../../common/dialogue/tls-policy.ts'
import { minuteMs } from '../../common/durations.ts'
import { instantNow, type Runtime } from '../../common/runtime.ts'
import type { Failure, SendingOutcome } from '../runner/round-trip-state.ts'
import type { ReadCredentials } from './credentials.ts'
import type { RelayAccount } from './setting.ts'
import { type RelayMessage, type Submission, submitToRelay } from './submit.ts'

type How = { budgetMs: number; signal: AbortSignal }
type Rejection = Extract<Submission, { ok: false }>

/** The limit of Microsoft 365. */
const sessionsMax = 3
/** Providers lock accounts that fail to log in too often. */
const pauseAfterRejectedLoginMs = 5 * minuteMs

export class Relay {
  readonly #account: RelayAccount
  readonly #runtime: Runtime
  readonly #credentials: ReadCredentials
  /** Per lane, a promise that resolves when its last queued session ends. */
  readonly #lanes: Promise<unknown>[] = Array.from({ length: sessionsMax }, () => Promise.resolve())
  #sessions = 0
  #rejectedLogin: { rejection: Rejection; untilMs: number } | undefined
  #problem: string | null = null
  #isSelfCheckLost = false

  constructor(account: RelayAccount, runtime: Runtime, credentials: ReadCredentials) {
    this.#account = account
    this.#credentials = credentials
    this.#runtime = runtime
  }

  /** Describes a problem with the relay or the inbox for the operator, or returns null if none is known. */
  problem(): string | null {
    const lost = `A control message through ${this.#account.host} did not reach the probe's inbox.`
    return this.#problem ?? (this.#isSelfCheckLost ? lost : null)
  }

  /** Call with true when a relayed message reaches the inbox, and with false when a self-check does not. */
  noteDelivery(arrived: boolean): void {
    this.#isSelfCheckLost = !arrived
  }

  /** Never rejects. */
  async send(message: RelayMessage, how: How): Promise<SendingOutcome> {
    const startedAt = instantNow(this.#runtime)
    const lane = this.#sessions++ % sessionsMax
    const endMs = startedAt.monotonicMs + how.budgetMs
    const session = Promise.resolve(this.#lanes[lane]).then(() => this.#submit(message, endMs, how.signal))
    this.#lanes[lane] = session
    const submission = await session
    const { host: relay } = this.#account
    if (submission.ok) {
      this.#problem = null
      const { at, stages, response } = submission
      const detail = { relay, server_words: response }
      const tls = isVerified(this.#account) ? (['verified_tls'] as const) : []
      return { kind: 'sent', sent: { startedAt, at, stages, detail, reached: ['lookup', 'ehlo', ...tls] } }
    }
    const failure = failureOf(submission, relay)
    if (failure.outcome === 'not_run' && !how.signal.aborted)
      this.#problem = failure.detail.reason?.slice(0, 300) ?? null
    return { kind: 'failed', failure }
  }

  async #submit(message: RelayMessage, endMs: number, signal: AbortSignal): Promise<Submission> {
    const runtime = this.#runtime
    const nowMs = runtime.monotonicMs()
    if (this.#rejectedLogin !== undefined && nowMs < this.#rejectedLogin.untilMs)
      return { ...this.#rejectedLogin.rejection, stages: [] }
    if (nowMs >= endMs || signal.aborted)
      return { ok: false, stages: [], stage: 'relay_connect', response: 'Other messages kept it busy' }
    const submission = await submitToRelay(this.#account, message, {
      runtime,
      credentials: this.#credentials,
      budgetMs: endMs - nowMs,
      signal,
    })
    if (
      !submission.ok &&
      ['relay_token', 'relay_login'].includes(submission.stage) &&
      (submission.code ?? 0) >= 500
    )
      this.#rejectedLogin = { rejection: submission, untilMs: nowMs + pauseAfterRejectedLoginMs }
    return submission
  }
}

/** RFC 3463: no such mailbox, no such domain, a null MX. Any other error is a problem of our relay. */
const aboutRecipient = /^\d{3}[ -][45]\.1\.(1|2|10)\b/

/** The failure is not retried within the test, as the wait would make the customer's mail look slow. Pure. */
export function failureOf(
  { stages, stage, smtpStage, code = 0, response }: Rejection,
  relay: string,
): Failure {
  if (smtpStage === 'rcpt' && aboutRecipient.test(response)) {
    const reason = `The relay ${relay} rejected the recipient.`
    const detail = { relay, stage: 'rcpt', reason, server_words: response }
    return { outcome: code >= 500 ? 'refused' : 'dns', permanent: true, stages, detail }
  }
  const reason = `The probe's relay ${relay} ${whatFailed[stage] ?? 'failed'}: ${response}`
  return { outcome: 'not_run', permanent: true, stages, detail: { relay, stage, reason } }
}

const whatFailed: Record<string, string> = {
  relay_connect: 'cannot be reached',
  relay_token: 'cannot be logged in to',
  relay_login: 'did not accept the login',
  relay_accept: 'did not accept the message',
}
