/** SMTP sessions with the peers' mail servers. They end after EHLO, so any probe or provider can be asked. */
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import { checkTarget } from '../../common/smtp/address-policy.ts'
import { smtpPort } from '../../common/smtp/mx.ts'
import type { Peer, PeerChecks, PeerMx } from '../../common/wire/peers.ts'
import { runCheck } from '../checks/kinds.ts'
import { failureOf } from '../runner/failed-attempt.ts'
import type { MailAccess } from '../runner/mail-access.ts'
import { lacksRoute } from '../runner/own-network.ts'
import type { AskPeer } from './ask-peers.ts'

type Options = Pick<MailAccess, 'resolver' | 'policy'> & {
  port25: Pick<MailAccess['port25'], 'note'>
  runtime: Runtime
  heloName?: (() => string | undefined) | undefined
  signal: AbortSignal
  /** Default: 25. */
  port?: number
}

/** Postscreen makes a new client wait 6 s for the greeting. */
const deadlineMs = 10_000

export class PeerSessions {
  readonly #options: Options
  /** By return address. */
  readonly #seen = new Map<string, { mx: PeerMx; sinceMs: number }>()

  constructor(options: Options) {
    this.#options = options
  }

  readonly open: AskPeer = ({ address }, _need, done) =>
    void this.#check(address).then((mx) => done(mx === 'answered' || mx === 'silent' ? mx : 'not_tried'))

  /** A round ends at its first answer, so it may never come back to a peer whose records were missing. */
  async lookUpMissing(peers: readonly Peer[]): Promise<void> {
    for (const { address } of peers)
      if (this.#seen.get(address)?.mx === 'not_found') await this.#check(address)
  }

  report(peers: readonly Peer[]): PeerChecks['peers'] {
    const nowMs = this.#options.runtime.monotonicMs()
    return peers.flatMap(({ probe_id, address }) => {
      const seen = this.#seen.get(address)
      return seen ? { probe_id, mx: seen.mx, for_s: Math.floor((nowMs - seen.sinceMs) / 1000) } : []
    })
  }

  async #check(address: string): Promise<PeerMx | undefined> {
    const mx = await this.#try(domainOf(address))
    if (mx === undefined) this.#seen.delete(address)
    else if (mx !== this.#seen.get(address)?.mx)
      this.#seen.set(address, { mx, sinceMs: this.#options.runtime.monotonicMs() })
    return mx
  }

  /** Undefined if DNS gives no answer, or this probe may not or cannot use the addresses. Never rejects. */
  async #try(domain: string): Promise<PeerMx | undefined> {
    const { runtime, resolver, policy, port25, heloName, signal, port = smtpPort } = this.#options
    try {
      const { address } = await runCheck(
        { kind: 'smtp', target: { domain, implicit_mx: true, port, tls: 'none' } },
        {
          runtime,
          resolver,
          signal,
          sender: '',
          heloName: heloName?.(),
          deadlineMs,
          login: undefined,
          admit: (candidate) => checkTarget(candidate, port, policy),
          lacksRoute,
        },
      )
      port25.note(address, 'answered')
      return 'answered'
    } catch (error) {
      const { outcome, permanent, detail } = failureOf(error)
      if (outcome === 'dns') return permanent ? 'not_found' : undefined
      // A rejection may be the provider's or an intercepting firewall's, so it shows nothing either way.
      return outcome === 'not_run' || detail.server_words !== undefined ? undefined : 'silent'
    }
  }
}
