/** Chooses the probes against which a probe checks itself (probe/peers). */
import { type Peer, peersMax } from '../../../common/wire/peers.ts'

export type FleetMember = {
  probe_id: string
  region: string
  asn: number | null
  /** Null: it runs service checks only. */
  address: string | null
  has_relay: boolean
  /** Null until it has said how it receives. */
  inbox?: 'listener' | 'mailbox' | null
  /** Also true until it has said how it sends and receives. */
  uses_account: boolean
  lost: boolean
}

/** Enough to find good peers, without comparing thousands of probes with each other. */
const consideredMax = 50

/**
 * Each probe starts with those that follow it in `fleet`, which spreads the load. An offline probe comes last
 * but stays, because it may have lost only its coordinator.
 */
export function peersOf(probeId: string, fleet: readonly FleetMember[]): Peer[] {
  const index = fleet.findIndex(({ probe_id }) => probe_id === probeId)
  const self = fleet[index]
  if (self === undefined) return []
  const others = [...fleet.slice(index + 1), ...fleet.slice(0, index)]
    .values()
    .filter((other) => other.address !== null && isElsewhere(self, other))
    .take(consideredMax)
    .toArray()
    .sort(byPreference)
  // The provider of its own account is elsewhere too. Its own listener is not.
  const hasProvider = self.inbox === 'mailbox' || (self.has_relay && self.inbox !== 'listener')
  const ownProvider = hasProvider ? asPeer(self).map((peer) => ({ ...peer, answers_messages: false })) : []
  return [...others.flatMap(asPeer), ...ownProvider].slice(0, peersMax)
}

/** A hosting provider that blocks port 25 may leave it open inside its network. */
const isElsewhere = (self: FleetMember, other: FleetMember): boolean =>
  other.has_relay || (self.region !== other.region && (self.asn === null || self.asn !== other.asn))

const byPreference = (a: FleetMember, b: FleetMember): number =>
  Number(a.lost) - Number(b.lost) || Number(a.uses_account) - Number(b.uses_account)

function asPeer({ probe_id, address, uses_account, lost }: FleetMember): Peer[] {
  // Nobody would delete the messages from the mailbox of a probe that stays away.
  const answers_messages = !(lost && uses_account)
  return address === null ? [] : [{ probe_id, address, uses_account, answers_messages }]
}
