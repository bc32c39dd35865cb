import type { Reach } from '../../../common/wire/results.ts'
import type { UnreachedIncident } from '../alerting/unreached.ts'
import type { ChannelKind } from '../notifications/channels.ts'
import type { BuiltInStatus } from '../operations/built-in.ts'
import type { DailyBackups } from '../operations/daily-backups.ts'
import type { FailingWork } from '../operations/failing-work.ts'
import type { MailboxUse } from '../quotas/monitor-quota.ts'
import type { LoadedProbe } from '../quotas/probe-quota.ts'
import type { RelayLoad } from '../quotas/relay-cap.ts'
import type { GatewayName, OperatorSmsTest, StuckNotifications } from '../sms/delivery.ts'
import type { ReferenceSelfCheck } from '../time-to-alert/time-to-alert.ts'
import type { Named, Some } from './item.ts'
import type { OnCallGap } from './on-call.ts'

/** A probe that has not been retired. */
export type ProbeFact = Named & {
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
  inbox_ok: boolean
  inbox_detail: string
  /** How many mail systems reject it as a sender and, if any do, how many monitors it tests. */
  rejected_by: number
  monitors_held: number
  clock_offset_ms: number | null
  /** Its latest self-checks, newest first. */
  selfChecks: readonly (ReferenceSelfCheck & { outcome: string; reached?: readonly Reach[] | null })[]
  /** By mail domain, when the last reply arrived. */
  returned_ms: Readonly<Record<string, number>>
}

export type DiskUse = {
  folder: string
  free_bytes: number
  /** The weekly result tables, oldest first. Each starts where the previous one ends. */
  weeks: readonly { until_ms: number; bytes: number }[]
  rollup_bytes: number
  /** When the first probe enrolled; null: none has, so there are no results. */
  began_ms: number | null
  /** May be infinite. */
  retention_days: number
}

export type ReadinessFacts = {
  now_ms: number
  public_url: string
  isDemo: boolean
  has_one_customer: boolean
  has_heartbeat: boolean
  /** Null: this coordinator has no built-in probe. */
  built_in: BuiltInStatus | null
  replica: { problem: string | null } | null
  /** `is_shared`: the installation has several customers. */
  report_mailbox?:
    | ({ problem: string | null; is_shared: boolean } & Record<
        'failing_since' | 'read_at' | 'last_report_at',
        number | null
      >)
    | undefined
  backups: DailyBackups | null
  /** Null: the database is not the embedded one. */
  disk: DiskUse | null
  unread: readonly { name: string; meant: string | null }[]
  gateways: readonly GatewayName[]
  references: readonly { address: string; domain: string }[]
  root_key: string
  /** The round trips that have had no reply since the root key was replaced. */
  outdated_responders: Some<Named>
  relay_loads: readonly RelayLoad[]
  /** Where tests were recently skipped at the relay cap. */
  relay_capped: readonly Omit<RelayLoad, 'per_day'>[]
  /** The value of MAILSCOUT_RETURN_DOMAINS. */
  return_domains: readonly string[]
  /** Monitors tested by probes outside these domains, to which their responders may not reply. */
  unanswered: Some<Named>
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
  operator_tests: readonly (OperatorSmsTest & { id: string; state: string })[]
  stuck: StuckNotifications | null
  probes: readonly ProbeFact[]
  /** `listings`: in whole sentences. */
  listed_probes: readonly (Named & { listings: string })[]
  unusable_blocklists: readonly string[]
  watched_domains: number
  evaluation_lag_s: number
  failing_work: readonly FailingWork[]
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
  /** Phones that a monitor's policy alerts, but for which no test SMS is confirmed to have arrived. */
  untested: Some<UntestedPhone>
  overdrafts: readonly {
    customer_id: string
    name: string
    service_level: string
    sms: number
    sms_per_day: number
  }[]
}

export type UntestedPhone = Named & {
  customer: string
  address: string
  error: string | null
  /** The newest test SMS to that phone; null: there was none. */
  test: { id: string; state: string; arrived: boolean | null } | null
}

/** `id` and `name` are the contact's. `id` is null for a destination of the operator. */
export type FailingDestination = { id: string | null; name: string; channel: ChannelKind; reason: string }
