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

type Options = Pick<MailAccess, 'resolver' | 'policy' | 'port25'> & {
  runtime: Runtime
  sender: string
  signal: AbortSignal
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
    void this.#try(domainOf(address)).then((mx) => {
      if (mx === undefined) this.#seen.delete(address)
      else if (mx !== this.#seen.get(address)?.mx)
        this.#seen.set(address, { mx, sinceMs: this.#options.runtime.monotonicMs() })
      done(mx === 'answered' || mx === 'silent' ? mx : 'not_tried')
    })

  report(peers: readonly Peer[]): PeerChecks['peers'] {
    const nowMs = this.#options.runtime.monotonicMs()
    return peers.flatMap(({ probe_id, address }) => {
      const seen = this.#seen.get(address)
      return seen ? { probe_id, mx: seen.mx, for_s: Math.floor((nowMs - seen.sinceMs) / 1000) } : []
    })
  }

  /** Undefined if DNS gives no answer, or this probe may not or cannot use the addresses. Never rejects. */
  async #try(domain: string): Promise<PeerMx | undefined> {
    const { runtime, resolver, policy, port25, sender, signal } = this.#options
    try {
      const { address } = await runCheck(
        { kind: 'smtp', target: { domain, implicit_mx: true, port: smtpPort, tls: 'none' } },
        {
          runtime,
          resolver,
          signal,
          sender,
          deadlineMs,
          login: undefined,
          admit: (candidate, port) => checkTarget(candidate, port, policy),
          lacksRoute,
        },
      )
      port25.note(address, 'answered')
      return 'answered'
    } catch (error) {
      const { outcome, permanent } = failureOf(error)
      if (outcome === 'dns') return permanent ? 'not_found' : undefined
      return outcome === 'not_run' ? undefined : 'silent'
    }
  }
}
