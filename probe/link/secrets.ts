/**
 * Holds login passwords, in this process's memory only. Any password that an assignment or job needs is
 * requested from the coordinator, which encrypts it to a key that this process generated.
 *
 *   assignments, jobs ─► missing ─► want_secrets ─► secrets ─► passwordOf
 */
import { hourMs, minuteMs } from '../../common/durations.ts'
import { MailscoutError } from '../../common/errors.ts'
import { secretsPerFrameMax } from '../../common/limits.ts'
import type { Logger } from '../../common/log.ts'
import { arrivalOf } from '../../common/monitor-types/kinds.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type Job, secretsOf, usesOAuth } from '../../common/wire/assignment.ts'
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { open, seal } from '../../common/wire/seal.ts'
import { agreedKey, createBoxKeyPair, decrypt } from '../../common/wire/secret-box.ts'
import type { AssignmentSet } from './assignments.ts'
import type { CoordinatorKeys } from './coordinator-keys.ts'
import type { Identity } from './identity.ts'
import { fromCoordinator, toCoordinator } from './parties.ts'

/** How long a job's password is kept. Its re-tests need it too, even without an assignment. */
const jobMsMax = hourMs
/** A refused password is requested again after this long, because the cause may have been fixed. */
const refusalMs = 5 * minuteMs

export type SecretsOptions = {
  runtime: Runtime
  identity: Pick<Identity, 'probeId' | 'keyPair' | 'installation'>
  keys: CoordinatorKeys
  assignments: AssignmentSet
  send: (frame: ProbeFrame) => void
  logger: Logger
}

export class Secrets {
  readonly #options: SecretsOptions
  readonly #boxKeys = createBoxKeyPair()
  readonly #passwords = new Map<string, string>()
  /** The secrets that jobs use, and until when each is kept, on the monotonic clock. */
  readonly #ofJobs = new Map<string, number>()
  /** Per secret, the coordinator's reason for refusing it. */
  readonly #refusals = new Map<string, string>()
  /** When all refused secrets may be requested again, on the monotonic clock. */
  #askAgainMs = 0
  /** The secrets of OAuth logins, which have no password (access-tokens.ts). */
  readonly #ofOAuth = new Set<string>()
  readonly #waiting = new Map<string, Set<() => void>>()
  /** Unanswered requests in the open session, or undefined without a session. */
  #asked: Set<string> | undefined

  constructor(options: SecretsOptions) {
    this.#options = options
    options.assignments.onChange(() => this.#review())
    this.#secretsInUse()
  }

  isOAuth(secret: string): boolean {
    return this.#ofOAuth.has(secret)
  }

  opened(): void {
    this.#asked = new Set()
    this.#askAgainMs = 0
    this.#ask([...this.#secretsInUse(), ...this.#waiting.keys()])
  }

  closed(): void {
    this.#asked = undefined
  }

  jobTaken({ plan }: Pick<Job, 'plan'>): void {
    const untilMs = this.#options.runtime.monotonicMs() + jobMsMax
    const secrets = this.#passwordsOf(plan)
    for (const secret of secrets) this.#ofJobs.set(secret, untilMs)
    this.#ask(secrets)
  }

  /** Waits up to `waitMs` for a missing password. Rejects with a human-readable reason. */
  async passwordOf(secret: string, waitMs: number): Promise<string> {
    if (!this.#passwords.has(secret)) await this.#waitForAnswer(secret, waitMs)
    const password = this.#passwords.get(secret)
    if (password !== undefined) return password
    throw new MailscoutError('NOT_READY', this.#refusals.get(secret) ?? this.#noPasswordReason())
  }

  /** Like `passwordOf`, but keeps no copy. For a login that no assignment names. */
  async handOver(secret: string, waitMs: number): Promise<string> {
    try {
      return await this.passwordOf(secret, waitMs)
    } finally {
      this.#passwords.delete(secret)
    }
  }

  /** Handles the coordinator's response. Throws a coded error if it is not addressed to this probe. */
  async accept(jws: string): Promise<void> {
    const { runtime, identity, keys, logger } = this.#options
    const nowMs = runtime.wallMs()
    const { body } = await open('secrets', jws, fromCoordinator(identity, keys, nowMs))
    const key = agreedKey(this.#boxKeys, body.x)
    for (const { secret, box } of body.boxes) {
      this.#passwords.set(secret, decrypt(key, Buffer.from(box, 'base64url'), [identity.probeId, secret]))
      this.#refusals.delete(secret)
      this.#settle(secret)
    }
    if (body.refused.length > 0) this.#askAgainMs = runtime.monotonicMs() + refusalMs
    for (const { secret, detail } of body.refused) {
      if (this.#refusals.get(secret) !== detail)
        logger.warn({ secret }, `the coordinator did not provide a password: ${detail}`)
      this.#refusals.set(secret, detail)
      this.#settle(secret)
    }
  }

  #passwordsOf(plan: Job['plan']): string[] {
    const mailbox =
      arrivalOf(plan.kind) === 'forward_mailbox'
        ? this.#options.assignments.current().forwardMailbox
        : undefined
    const secrets = mailbox === undefined ? secretsOf(plan) : [mailbox.secret]
    if (!usesOAuth(plan) && !mailbox?.uses_oauth) return secrets
    for (const secret of secrets) this.#ofOAuth.add(secret)
    return []
  }

  #secretsInUse(): Set<string> {
    const nowMs = this.#options.runtime.monotonicMs()
    for (const [secret, untilMs] of this.#ofJobs) if (untilMs <= nowMs) this.#ofJobs.delete(secret)
    const { assignments } = this.#options.assignments.current()
    return new Set([...assignments.flatMap(({ plan }) => this.#passwordsOf(plan)), ...this.#ofJobs.keys()])
  }

  /** Requests the passwords of new assignments, and discards those that are no longer used. */
  #review(): void {
    const secretsInUse = this.#secretsInUse()
    for (const known of [this.#passwords, this.#refusals])
      for (const secret of known.keys()) if (!secretsInUse.has(secret)) known.delete(secret)
    this.#ask(secretsInUse)
  }

  #ask(secrets: Iterable<string>): void {
    const asked = this.#asked
    if (asked === undefined) return
    const isDue = (secret: string) =>
      !this.#refusals.has(secret) || this.#options.runtime.monotonicMs() >= this.#askAgainMs
    const missing = [...new Set(secrets)].filter(
      (secret) => !this.#passwords.has(secret) && !asked.has(secret) && isDue(secret),
    )
    for (let first = 0; first < missing.length; first += secretsPerFrameMax)
      void this.#request(asked, missing.slice(first, first + secretsPerFrameMax))
  }

  async #request(asked: Set<string>, secrets: string[]): Promise<void> {
    const { runtime, identity, send } = this.#options
    for (const secret of secrets) asked.add(secret)
    const request = await seal(
      'secrets_request',
      { x: this.#boxKeys.x, secrets },
      toCoordinator(identity, runtime.wallMs()),
    )
    // A later session makes its own requests.
    if (asked === this.#asked) send({ v: wireVersion, type: 'want_secrets', request })
  }

  /** Resolves on an answer or after `waitMs`, or at once if the secret was already refused. */
  async #waitForAnswer(secret: string, waitMs: number): Promise<void> {
    this.#ask([secret, ...this.#refusals.keys()])
    if (this.#refusals.has(secret) && !this.#asked?.has(secret)) return
    const { promise, resolve } = Promise.withResolvers<void>()
    const waiting = this.#waiting.get(secret) ?? new Set()
    this.#waiting.set(secret, waiting.add(resolve))
    const cancel = this.#options.runtime.setTimer(waitMs, () => {
      // A request that the coordinator failed to handle gets no answer, so the next caller repeats it.
      this.#asked?.delete(secret)
      resolve()
    })
    await promise
    cancel()
    waiting.delete(resolve)
    if (waiting.size === 0) this.#waiting.delete(secret)
  }

  #settle(secret: string): void {
    this.#asked?.delete(secret)
    for (const wake of this.#waiting.get(secret) ?? []) wake()
  }

  #noPasswordReason(): string {
    return this.#asked === undefined
      ? "The probe does not have this login's password yet and is not connected to a coordinator."
      : "The coordinator has not sent this login's password yet."
  }
}
