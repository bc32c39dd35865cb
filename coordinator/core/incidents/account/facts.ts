/** What an account is written from. It holds only what its reader may see. Times are UTC ms. */
import type { Kind } from '../../../../common/monitor-types/kinds.ts'
import type { QuorumRecord, VoteView } from '../../evaluation/evidence.ts'
import type { OutageTimes } from '../../history/outage.ts'
import type { Ending } from '../../notifications/alert.ts'
import type { ChannelKind } from '../../notifications/channels.ts'
import type { DeliveryState } from '../../notifications/receipts.ts'
import type { Cause } from '../cause.ts'
import type { Delay } from '../delay.ts'

/** An operator's version adds the team, the operator's own alerts and reporters, and other customers. */
export const readers = ['operator', 'customer'] as const
export type Reader = (typeof readers)[number]

/** `unconfirmed` tells a customer only that the status is unknown. `past` follows the outage. */
export type SentAlert = {
  /** The same for all destinations of a contact. */
  person_id: string
  /** Null if the contact has been deleted since. */
  name: string | null
  side: 'customer' | 'team' | 'operator'
  kind: 'down' | 'unconfirmed' | 'past'
  channel: ChannelKind
  state: 'pending' | 'sending' | 'accepted' | 'failed' | 'cancelled'
  delivery: DeliveryState | null
  /** An attempt has failed, and one may have arrived all the same. */
  has_failed: boolean
  in_doubt: boolean
  due_ms: number
  accepted_ms: number | null
  delivered_ms: number | null
}

/** The log's events that say why an alert was not sent, or not at once. */
export const holds = [
  'page_suppressed_by_maintenance',
  'page_held_by_fleet_guard',
  'page_suppressed_by_flapping',
  'no_policy',
  'nobody_to_page',
  'explained_by_fault',
] as const
export type Hold = (typeof holds)[number]

/**
 * `by` is null if the reader is not told who it was, or it has no name. `operator`: while it was unconfirmed,
 * which does not stop the escalation.
 */
export type Acknowledged = { side: 'customer' | 'team' | 'operator'; at_ms: number; by: string | null }

export type AccountFacts = {
  code: string
  monitor_name: string
  monitor_kind: Kind
  /** The domain or host that was tested. Null if the target has changed since, and nobody noted it. */
  domain: string | null
  kind: 'down' | 'unconfirmed'
  /** Unconfirmed, although tests failed as in an outage. */
  may_be_down: boolean
  times: OutageTimes
  opened_ms: number
  ending: Ending | null
  /** It was over before its results arrived. */
  is_past: boolean
  flapping: boolean
  cause: Cause
  /** Set if the failure changed during the incident. */
  first_cause: string | null
  delay: Delay | null
  quorum: QuorumRecord | null
  votes: readonly VoteView[]
  /** The other monitors that were down at the same server. `names` has the first few. */
  group: { server: string; count: number; names: string[] } | null
  alerts: readonly SentAlert[]
  holds: readonly { type: Hold; at_ms: number }[]
  /** All that a customer learns of the team's alerts. */
  team_alerted_ms: number | null
  acknowledged: readonly Acknowledged[]
  correction?: { is_outage: boolean; reason: string } | undefined
  now_ms: number
}
