/**
 * Holds the access tokens of OAuth logins, in memory only. The coordinator fetches them, so a probe never
 * sees the credentials. A token is renewed in the background. If that fails, it is used until it expires.
 */
import { hourMs, secondMs } from '../../common/durations.ts'
import { MailscoutError } from '../../common/errors.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type ProbeFrame, wireVersion } from '../../common/wire/frames.ts'
import { open, seal } from '../../common/wire/seal.ts'
import { agreedKey, createBoxKeyPair, decrypt } from '../../common/wire/secret-box.ts'
import type { CoordinatorKeys } from './coordinator-keys.ts'
import type { Identity } from './identity.ts'
import { fromCoordinator, toCoordinator } from './parties.ts'

type Options = {
  runtime: Runtime
  identity: Pick<Identity, 'probeId' | 'keyPair' | 'installation'>
  keys: CoordinatorKeys
  send: (frame: ProbeFrame) => void
}

/** Times are monotonic. */
type Entry = {
  token?: { text: string; endsAtMs: number }
  refusal?: { reason: string; rejected: boolean } | undefined
  askAtMs: number
  /** Resolves when the pending request is answered. */
  answer?: PromiseWithResolvers<void> | undefined
}

/** The request is repeated after this long. The coordinator itself waits 10 s for the provider. */
const answerMsMax = 15 * secondMs
/** Keeps a token from expiring between its retrieval and the login. */
const marginMs = 30 * secondMs

export class AccessTokens {
  readonly #options: Options
  readonly #boxKeys = createBoxKeyPair()
  readonly #entries = new Map<string, Entry>()
  readonly #firstSession = Promise.withResolvers<void>()
  #canAsk = false

  constructor(options: Options) {
    this.#options = options
  }

  opened(): void {
    this.#canAsk = true
    this.#firstSession.resolve()
  }

  closed(): void {
    this.#canAsk = false
    for (const entry of this.#entries.values()) if (entry.answer !== undefined) this.#settle(entry, 0)
  }

  /** Like `tokenOf`, for a login that is needed at the probe's start, while the link is still connecting. */
  async tokenOnceConnected(secret: string, waitMs: number): Promise<string> {
    await this.#waitFor(this.#firstSession.promise, waitMs)
    return await this.tokenOf(secret, waitMs)
  }

  /** Waits up to `waitMs` for a token. Rejects with a human-readable reason. */
  async tokenOf(secret: string, waitMs: number): Promise<string> {
    const { runtime } = this.#options
    const entry = this.#entries.get(secret) ?? this.#add(secret)
    if (this.#canAsk && runtime.monotonicMs() >= entry.askAtMs) void this.#ask(secret, entry)
    const usable = () =>
      runtime.monotonicMs() < (entry.token?.endsAtMs ?? 0) ? entry.token?.text : undefined
    if (usable() === undefined && entry.answer !== undefined)
      await this.#waitFor(entry.answer.promise, waitMs)
    const text = usable()
    if (text !== undefined) return text
    const { reason = this.#noTokenReason(), rejected = false } = entry.refusal ?? {}
    throw new MailscoutError(rejected ? 'OAUTH_REJECTED' : 'NOT_READY', `OAuth: ${reason}`)
  }

  /** Handles the coordinator's response. Throws a coded error if it is not addressed to this probe. */
  async accept(jws: string): Promise<void> {
    const { runtime, identity, keys } = this.#options
    const nowMs = runtime.wallMs()
    const { body } = await open('token', jws, fromCoordinator(identity, keys, nowMs))
    const entry = this.#entries.get(body.secret)
    if (entry === undefined) return
    entry.refusal = 'box' in body ? undefined : body
    if ('box' in body) {
      const key = agreedKey(this.#boxKeys, body.x)
      const text = decrypt(key, Buffer.from(body.box, 'base64url'), [identity.probeId, body.secret])
      const lastsMs = body.ends_in_ms - Math.min(marginMs, body.ends_in_ms / 4)
      entry.token = { text, endsAtMs: runtime.monotonicMs() + lastsMs }
    }
    this.#settle(entry, body.renew_in_ms)
  }

  async #waitFor(event: Promise<void>, waitMs: number): Promise<void> {
    const late = Promise.withResolvers<void>()
    const cancel = this.#options.runtime.setTimer(waitMs, late.resolve)
    await Promise.race([event, late.promise])
    cancel()
  }

  /** Also drops stale entries, such as those of replaced logins. */
  #add(secret: string): Entry {
    const staleMs = this.#options.runtime.monotonicMs() - 24 * hourMs
    for (const [known, { askAtMs }] of this.#entries) if (askAtMs < staleMs) this.#entries.delete(known)
    const entry: Entry = { askAtMs: this.#options.runtime.monotonicMs() }
    this.#entries.set(secret, entry)
    return entry
  }

  async #ask(secret: string, entry: Entry): Promise<void> {
    const { runtime, identity, send } = this.#options
    entry.askAtMs = runtime.monotonicMs() + answerMsMax
    entry.answer ??= Promise.withResolvers()
    const request = await seal(
      'token_request',
      { x: this.#boxKeys.x, secret },
      toCoordinator(identity, runtime.wallMs()),
    )
    if (this.#canAsk) send({ v: wireVersion, type: 'want_token', request })
  }

  #settle(entry: Entry, askInMs: number): void {
    entry.askAtMs = this.#options.runtime.monotonicMs() + askInMs
    entry.answer?.resolve()
    entry.answer = undefined
  }

  #noTokenReason(): string {
    return this.#canAsk
      ? 'the coordinator has not sent an access token yet'
      : 'the probe has no valid access token, and is not connected to a coordinator'
  }
}
