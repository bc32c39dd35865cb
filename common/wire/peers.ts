/** Probes check themselves against each other (probe/peers). */
import { type Static, Type } from 'typebox'
import { literals, MailAddress, nullable, strict, Uuid } from './schema.ts'

export const peersMax = 4

/** A probe at another location, with its return address. */
export const Peer = strict({
  probe_id: Uuid,
  address: MailAddress,
  /** It sends or receives through a provider's account, which must be used sparingly. */
  uses_account: Type.Boolean(),
  /** False if nobody would answer a message to it, or delete that message. */
  answers_messages: Type.Boolean(),
})
export type Peer = Static<typeof Peer>

/**
 * `passed`: a peer answered. `stopped`: the peers that used to answer do not, and neither does any other
 * server. `unanswered`: no peer answers, and nothing suggests that this probe is the cause.
 */
export const PeerCheck = literals('passed', 'stopped', 'unanswered')
export type PeerCheck = Static<typeof PeerCheck>

/** `not_found`: DNS says that the domain has no mail server. `silent`: no session got past EHLO. */
export const PeerMx = literals('answered', 'silent', 'not_found')
export type PeerMx = Static<typeof PeerMx>

/** A probe's latest checks. Null: it has made none, as for lack of a peer that it could try. */
export const PeerChecks = strict({
  /** A session with a peer's MX. */
  port_25: nullable(PeerCheck),
  /** A message to a peer, and its reply. */
  inbox: nullable(PeerCheck),
  /** What the latest session with each peer's MX showed, and for how long that has been so. */
  peers: Type.Array(strict({ probe_id: Uuid, mx: PeerMx, for_s: Type.Integer({ minimum: 0 }) }), {
    maxItems: peersMax,
  }),
})
export type PeerChecks = Static<typeof PeerChecks>
