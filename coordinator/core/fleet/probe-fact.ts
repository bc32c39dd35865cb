import type { DoctorReport, Reach as InboxReach } from '../../../common/wire/doctor.ts'
import type { PeerChecks } from '../../../common/wire/peers.ts'
import type { Health, Reach } from '../../../common/wire/results.ts'
import type { ReferenceSelfCheck } from '../monitors/time-to-alert/time-to-alert.ts'
import type { BuiltInStatus } from '../operations/built-in.ts'
import { disabling, has, type Impairment, type ImpairmentsSeen, ofInbox } from './impairments.ts'
import type { LinkRefusal } from './link-refusal.ts'

export type RefusalCode = 'expired' | 'replaced' | 'used' | 'clock_wrong'
export type EnrolmentRefusal = { code: RefusalCode; address: string | null; at_ms: number }

type Asked<Result> = { created_at: number; is_running: boolean; result: Result | null; error: string | null }

/** `built_in` is null if this coordinator has no built-in probe. */
export type Surroundings = { now_ms: number; built_in: BuiltInStatus | null }

/** A probe that has not been retired. Times are by the database's clock. */
export type ProbeFact = {
  id: string
  name: string
  region: string
  asn: number | null
  /** Null: it has no return address, or has not enrolled. */
  return_domain: string | null
  return_address: string | null
  return_address_since_ms: number
  health: Health | null
  health_ms: number
  /** Null: it has reported none. */
  abilities: { relay: string | null; relay_problem: string | null; port_25: string } | null
  state: 'pending' | 'connected' | 'lost'
  /** It stays pending for a while after that, until it connects. */
  has_enrolled?: boolean
  last_seen_ms: number | null
  has_valid_token: boolean
  enrolment_refusal: EnrolmentRefusal | null
  link_refusal: LinkRefusal | null
  /** When it last connected, or its mail settings changed. Earlier checks may no longer hold. */
  changed_ms: number
  doctor: Asked<DoctorReport> | undefined
  /** Another probe's session with this one's inbox. */
  reach: (Asked<InboxReach> & { from: string }) | undefined
  /** By kind, the start of its warnings whose cause is still there. */
  warned_ms: Readonly<Record<string, number>>
  /** It is being serviced, so its absence is expected. */
  drained: boolean
  /** It enrolled under a root key that has been replaced since. */
  needs_new_token: boolean
  /** From the moment that they are found, until placement and evaluation stop acting on them. */
  impairments: readonly Impairment[]
  impairments_seen: ImpairmentsSeen
  /** One of them, or an absence, has ended so recently that the failures it caused may still be reported. */
  is_recovering: boolean
  inbox_detail: string
  /** Null if the forward mailbox works for it, and absent if it does not use that. */
  forward_mailbox_problem?: string | null | undefined
  /** How many mail systems reject it as a sender and, if any do, how many monitors it tests. */
  rejected_by: number
  monitors_held: number
  /** How many mail systems fail for it but pass from other locations. */
  contradicted: number
  /** Unlike `monitors_held`, also known while nothing fails. Null if not counted yet. */
  monitors: number | null
  /** The blocklists that its address is on, in whole sentences. */
  listings: string | null
  /** The customer whose test it last skipped at its relay cap, if that was within an hour. */
  relay_cap: { customer: { id: string; name: string }; per_hour: number } | null
  clock_offset_ms: number | null
  version: string | null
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
