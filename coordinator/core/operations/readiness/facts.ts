import type { UnreachedIncident } from '../../alerting/unreached.ts'
import type { MonitorGroup } from '../../fleet/quorum-loss.ts'
import type { TrialGroup } from '../../fleet/trial-states.ts'
import type { ForwardLoad } from '../../monitors/quotas/forward-quota.ts'
import type { MailboxUse } from '../../monitors/quotas/monitor-quota.ts'
import type { LoadedProbe } from '../../monitors/quotas/probe-quota.ts'
import type { RelayLoad } from '../../monitors/quotas/relay-cap.ts'
import type { ResponderChecksums } from '../../monitors/responder-commands.ts'
import type { ChannelKind } from '../../notifications/channels.ts'
import type { GatewayName } from '../../notifications/sms/delivery.ts'
import type { InstallationEvidence } from '../../warnings/evidence.ts'
import type { DeadHostState } from '../dead-host.ts'
import type { Named, Some } from './item.ts'
import type { OnCallGap } from './on-call.ts'

export type ReadinessFacts = InstallationEvidence & {
  public_url: string
  isDemo: boolean
  has_one_customer: boolean
  has_heartbeat: boolean
  declines_dead_host_alert: boolean
  dead_host_alerts: readonly DeadHostFacts[]
  unread: readonly { name: string; meant: string | null }[]
  gateways: readonly GatewayName[]
  root_key: string
  responder_checksums: ResponderChecksums
  /** The round trips that have had no reply since the root key was replaced. */
  outdated_responders: Some<Named>
  /** By probe id, how many monitors would lose their quorum without it. */
  quorum_risks: ReadonlyMap<string, number>
  relay_loads: readonly RelayLoad[]
  /** The domains that the operator has named for probes. */
  return_domains: readonly string[]
  trials: readonly TrialGroup[]
  /** `error`: why the number is invalid. */
  operator_phone: { address: string; error: string | null } | null
  operator_others: readonly { channel: ChannelKind; works: boolean }[]
  /** Whether the policies of monitors use SMS, and any other channel that works. */
  in_use: { sms: boolean; others: boolean }
  /** Contacts of those policies with a method that cannot be sent to. */
  broken_methods: Some<Named & { channel: ChannelKind; is_disabled: boolean }>
  failing_destinations: readonly FailingDestination[]
  /** Those policies that alert only by e-mail. */
  email_only: Some<Named & { customer: string }>
  /** Those by which a severe warning reaches nobody. `is_chosen`: all are set to send no warnings. */
  unwarned: Some<Named & { customer: string }> & { is_chosen: boolean }
  /** To the operator's phone, newest first. */
  operator_tests: readonly OperatorSmsTest[]
  /** When a notification to that phone was last answered. */
  operator_answered_ms: number | null
  unusable_blocklists: readonly string[]
  /** The monitors with a quorum above 1. Empty if there are reference servers. */
  quorum_groups: readonly MonitorGroup[]
  watched_domains: number
  is_team_unasked: boolean
  evaluation_lag_s: number
  monitors: {
    count: number
    quorum_max: number
    /** Those that send test messages. */
    sending: number
    withoutAlerts: Some<Named & { customer: string; policy_id: string | null }>
  }
  /** Monitors that have waited for their first passed test for more than a day. */
  long_pending: Some<Named & { customer: string }>
  /** The monitors of accounts that may be over a limit of their provider. */
  lacks_forward_mailbox?: boolean
  forward_load?: ForwardLoad | null
  busy_mailboxes: readonly (Named & MailboxUse)[]
  loaded_probes: readonly (Named & LoadedProbe)[]
  /** Why stored passwords cannot be read; null: all can. */
  password_error: string | null
  /** The newest customer and what belongs to it, for the next command. */
  newest: { customer_id: string | null; contact_id: string | null; policy_id: string | null }
  unreached: readonly UnreachedIncident[]
  on_call_gaps: readonly OnCallGap[]
  /** Steps that reach no phone, in policies that monitors use. */
  silent_steps: Some<Named & { customer: string; step: number }>
  /** Phones that a monitor's policy alerts, but at which no SMS is known to have arrived. */
  untested: Some<UntestedPhone>
}

/** Of a destination that is to have a dead-host alert. `address` is its mask. */
export type DeadHostFacts = Pick<DeadHostState, 'due_at' | 'problem'> & { address: string }

/** `arrived` is null until somebody confirms or denies it. */
export type OperatorSmsTest = { id: string; state: string; created_ms: number; arrived: boolean | null }

export type UntestedPhone = Named & {
  customer: string
  address: string
  error: string | null
  /** The newest test SMS to that phone; null: there was none. */
  test: { id: string; state: string; arrived: boolean | null } | null
}

/** `id` and `name` are the contact's. `id` is null for a destination of the operator. */
export type FailingDestination = {
  id: string | null
  name: string
  channel: ChannelKind
  reason: string
  has_opted_out?: boolean
}
