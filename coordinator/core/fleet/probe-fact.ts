import type { PeerChecks } from '../../../common/wire/peers.ts'
import type { Reach } from '../../../common/wire/results.ts'
import type { ReferenceSelfCheck } from '../time-to-alert/time-to-alert.ts'
import { disabling, has, type Impairment, ofInbox } from './impairments.ts'

/** A probe that has not been retired. */
export type ProbeFact = {
  id: string
  name: string
  region: string
  asn: number | null
  /** Null: it has no return address, or has not enrolled. */
  return_domain: string | null
  /** Null: it has reported none. */
  abilities: { relay: string | null; relay_problem: string | null; port_25: string } | null
  state: 'pending' | 'connected' | 'lost'
  /** It is being serviced, so its absence is expected. */
  drained: boolean
  /** It enrolled under a root key that has been replaced since. */
  needs_new_token: boolean
  /** As found now, including those that have not settled. */
  impairments: readonly Impairment[]
  /** One of them, or an absence, has ended so recently that the failures it caused may still be reported. */
  is_recovering: boolean
  inbox_detail: string
  /** Null if the forward mailbox works for it, and absent if it does not use that. */
  forward_mailbox_problem?: string | null | undefined
  /** How many mail systems reject it as a sender and, if any do, how many monitors it tests. */
  rejected_by: number
  monitors_held: number
  /** The blocklists that its address is on, in whole sentences. */
  listings: string | null
  /** The customer whose test it last skipped at its relay cap, if that was within an hour. */
  relay_cap: { customer: { id: string; name: string }; per_hour: number } | null
  clock_offset_ms: number | null
  version?: string | null
  /** Absent for a probe before 0.7. */
  peer_checks?: PeerChecks | undefined
  /** Its latest self-checks, newest first. */
  selfChecks: readonly (ReferenceSelfCheck & { outcome: string; reached?: readonly Reach[] | null })[]
  /** By mail domain, when the last reply arrived. */
  returned_ms: Readonly<Record<string, number>>
}

export const cannotReceive = (probe: ProbeFact): boolean =>
  has(probe, ...ofInbox) && probe.return_domain !== null

/** If so, a message that it misses says nothing about the other end. */
export const cannotSend = (probe: ProbeFact): boolean =>
  has(probe, ...disabling, 'runs_twice', probe.abilities?.relay ? 'relay_failing' : 'port_25_blocked')
