/**
 * Probes answer each other's messages, which shows the sender that its inbox works. Request and reply each
 * carry their sender's token, with the same test id. Neither is retried or reported.
 */
import { minuteMs } from '../../common/durations.ts'
import { verifiedOrUndefined } from '../../common/mail/inbound-mail.ts'
import { findTokens, readMessage } from '../../common/mail/message.ts'
import { recipientHash, type TokenClaims } from '../../common/mail/token.ts'
import { instantNow, type Runtime, uuidv7 } from '../../common/runtime.ts'
import type { Identity } from '../link/identity.ts'
import type { Routing } from '../runner/routing.ts'
import type { Runner } from '../runner/runner.ts'
import { isRelayed, type PeerMessage, type SelfCheckOrder } from '../runner/test-order.ts'
import { selfCheckMsMax } from '../schedule/self-checks.ts'
import type { AskPeer, Need, PeerResponse } from './ask-peers.ts'

type Options = {
  runtime: Runtime
  identity: Pick<Identity, 'returnAddress' | 'rootX'>
  runner: Pick<Runner, 'send'>
  routing: Pick<Routing, 'control'>
  mayUseAccount: (need: Need) => boolean
  signal: AbortSignal
}

const sessionMsMax = 20_000
/** Nobody waits for the reply to an older request, even if its sender's clock is behind. */
const requestAgeMsMax = 15 * minuteMs
const rememberedMax = 10_000

export class PeerMessages {
  readonly #options: Options
  readonly #awaited = new Map<string, (response: PeerResponse) => void>()
  readonly #answered = new Set<string>()

  constructor(options: Options) {
    this.#options = options
    options.signal.addEventListener('abort', () => {
      for (const end of this.#awaited.values()) end('not_tried')
    })
  }

  readonly exchange: AskPeer = ({ address, uses_account }, need, done) => {
    const { runtime, mayUseAccount, signal } = this.#options
    if (signal.aborted || (uses_account && !mayUseAccount(need))) return done('not_tried')
    const id = uuidv7(runtime)
    const end = (response: PeerResponse) => {
      cancelTimeout()
      if (this.#awaited.delete(id)) done(response)
    }
    const cancelTimeout = runtime.setTimer(selfCheckMsMax, () => end('silent'))
    this.#awaited.set(id, end)
    void this.#send(this.#order('peer_request', id, address)).then((outcome) => {
      if (outcome.kind === 'failed') end(outcome.failure.outcome === 'not_run' ? 'not_tried' : 'silent')
    })
  }

  /** Returns whether it is a peer's message to this probe, which the inbox then deletes. */
  receive(raw: Buffer): boolean {
    const { returnAddress, rootX } = this.#options.identity
    const token = findTokens(readMessage(raw))
      .flatMap((text) => verifiedOrUndefined(text, [rootX])?.token ?? [])
      .find(({ rcpt }) => rcpt === recipientHash(returnAddress))
    if (token?.mon === 'peer_request') this.#reply(token)
    else if (token?.mon === 'peer_reply') this.#awaited.get(token.tid)?.('answered')
    else return false
    return true
  }

  /** The root key has certified `ret`, so a reply can go only to a probe of this installation. */
  #reply({ tid, ret, iat }: TokenClaims): void {
    const { runtime, mayUseAccount } = this.#options
    if (this.#answered.has(tid) || runtime.wallMs() - iat * 1000 > requestAgeMsMax) return
    if (this.#answered.size >= rememberedMax) this.#answered.clear()
    this.#answered.add(tid)
    const order = this.#order('peer_reply', tid, ret)
    if (!isRelayed(order) || mayUseAccount('failure')) void this.#send(order)
  }

  #order(peerMessage: PeerMessage, id: string, address: string): SelfCheckOrder {
    const { routing } = this.#options
    return routing.control({
      kind: 'control',
      id,
      reference: { address },
      timeoutMs: selfCheckMsMax,
      peerMessage,
    })
  }

  #send(order: SelfCheckOrder): ReturnType<Runner['send']> {
    const { runtime, runner, signal } = this.#options
    return runner.send(order, instantNow(runtime), { budgetMs: sessionMsMax, signal })
  }
}
