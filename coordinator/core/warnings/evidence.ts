/** What the kinds of warning look at, for each type of subject. */

import type { TestPlan } from '../../../common/wire/assignment.ts'
import type { AccountCertificate, Outcome, ResultDetail } from '../../../common/wire/results.ts'
import type { Location, Tally } from '../domains/tally.ts'
import type { SeenBlock } from '../evaluation/blocked.ts'
import type { AwaitedRootKey } from '../evaluation/evidence.ts'
import type { ProbeFact } from '../fleet/probe-fact.ts'
import type { Trace } from '../fleet/probe-problems/shared.ts'
import type { Dependents } from '../fleet/probe-problems/too-old.ts'
import type { QuorumLoss } from '../fleet/quorum-loss.ts'
import type { HttpsStatus } from '../https/status.ts'
import type { OfferedMail } from '../loss/rejections.ts'
import type { Loss } from '../loss/review.ts'
import type { SeenCertificate } from '../monitors/certificates.ts'
import type { FailingLocations } from '../monitors/failing-locations.ts'
import type { AlikeRefusals } from '../monitors/forwards/refusals.ts'
import type { CheckedRoute } from '../monitors/mail-routes.ts'
import type { SlowingLimit } from '../monitors/quotas/allowances.ts'
import type { ChannelKind } from '../notifications/channels.ts'
import type { AccountEvidence, GatewayEvidence } from '../notifications/sms/delivery.ts'
import type { BuiltInStatus } from '../operations/built-in.ts'
import type { DailyBackups } from '../operations/daily-backups.ts'
import type { DiskUse } from '../operations/disk-use.ts'
import type { FailingWork } from '../operations/failing-work.ts'
import type { LostKey } from '../operations/root-key.ts'
import type { Upgrade } from '../operations/upgrade-backups.ts'
import type { ServerEvidence } from '../reporters/evidence.ts'

export type EvidenceBySubject = {
  monitor: MonitorEvidence
  reporter: ServerEvidence
  probe: ProbeEvidence
  destination: DestinationEvidence
  installation: InstallationEvidence
}

/** What a warning is about. */
export type SubjectType = keyof EvidenceBySubject

export type { Location }
export type TestOutcome = { outcome: Outcome; detail: ResultDetail }
export type BlockedLocation = Location & SeenBlock & { since_ms: number }
export type JunkLocation = Location & { return_address: string; since_ms: number }

/** What the text of a warning depends on, apart from its facts. */
export type Situation = {
  now_ms: number
  /** The monitor is up, though perhaps slow. */
  mail_arrives: boolean
  /** The reader's zone, by default UTC. */
  time_zone?: string
}

/** A monitor whose present target has not passed a test yet. */
export type Pending = {
  monitor_id: string
  /** Since when it has been running without a pass. Further edits do not move this. */
  since_ms: number
  /** With any cause but `new`, it has worked before. */
  cause: 'new' | 'edit' | 'forward_mailbox'
  time_to_alert_ms: number
  /** Since when a coordinator has been running. */
  running_ms?: number
}

/** `mx`: the domain's present records, such as `10 mx.acme.example`. */
export type LeftMx = { host: string; domain: string; mx: string[]; since_ms: number }

/** What is known about one monitor's present target. A feature with warnings adds its own fields. */
export interface MonitorEvidence extends Situation {
  is_service?: boolean
  /** For reading and wording a failed test. */
  settings?: Pick<TestPlan, 'kind' | 'target' | 'timeout_s'>
  pending?: Pending | undefined
  failing_locations?: FailingLocations | null
  /** The probes that have an open fault. */
  troubled_probes?: readonly string[]
  tests: readonly (Location & TestOutcome & { finished_ms: number })[]
  certificates: readonly SeenCertificate[]
  routes: readonly CheckedRoute[]
  blocks: readonly BlockedLocation[]
  junk: readonly JunkLocation[]
  /** Set while the server keeps losing mail. */
  loss?: Loss | undefined
  /** Set if the server has recently rejected several messages, and the monitor has no incident. */
  offered?: OfferedMail | undefined
  /** The refusals of forwards that are the mailbox's fault. */
  shared_refusals?: readonly AlikeRefusals[]
  /** Set if its fixed host has left a domain's MX records, and is not back. */
  left_mx?: LeftMx | undefined
  awaited_root_key?: AwaitedRootKey | null
  /** The checks of its domain and of its own messages; null if it sends no mail. */
  domain: { name: string; tallies: readonly Tally[] } | null
}

export const isMailArriving = (decision: string | null): boolean => decision === 'up' || decision === 'slow'

/** The monitors that lack a quorum without a probe's results, except those that have an incident anyway. */
export type MissingResults = { monitors: number }

/** A server of one of Mailscout's own accounts, other than a probe's. */
export type OwnCertificate = AccountCertificate & { account: OwnAccount }
export type OwnAccount = 'alerts' | 'forwards' | 'reports' | 'gateway' | 'push'

/** What the probes' faults mean for the monitors. */
export type FleetImpact = {
  quorum_losses: ReadonlyMap<string, readonly QuorumLoss[]>
  missing_results: ReadonlyMap<string, MissingResults>
  /** A probe's port 25 is blocked, and a monitor uses that port. */
  misses_port_25: boolean
  /** Of the probes that are too old. */
  dependents: Dependents
}

/** Readiness leaves out the impact. */
export type ProbeEvidence = Partial<FleetImpact> &
  Pick<InstallationEvidence, 'now_ms' | 'built_in'> & { probe: ProbeFact }

/** `owner`: the name of its contact, or "the operator", whose `contact_id` is null. */
export type NamedDestination = {
  owner: string
  contact_id: string | null
  channel: ChannelKind
  address: string
  /** The contact from which the operator's destination was copied. */
  about_ids?: string[]
}

export type DestinationEvidence = {
  now_ms: number
  destination: NamedDestination
  disabled_reason: string | null
  /** Set once it counts as failing. */
  failing_reason: string | null
  /** The first and the latest failed attempt since its last success. */
  failing_since_ms: number | null
  failed_ms: number | null
  /** The latest attempt failed permanently. */
  is_rejected: boolean
}

/** `incident_id` and `code`: the incident of the customer's newest notification, if there is one. */
export type SmsOverage = {
  customer_id: string
  name: string
  service_level: string
  sms: number
  sms_per_day: number
  incident_id: string | null
  code: string | null
}

/** How many of those that one check of the safety net has found are still silent, and the first of them. */
export type SilentMonitors = {
  found_ms: number
  count: number
  monitor_id: string
  monitor_name: string
  customer_id: string
  customer_name: string
  text: string
}

/** A probe's fault that others may share, and whose problem has not ended. */
export type TracedFault = {
  id: string
  trace: Trace
  covers: boolean
  monitors: number
  dependents?: Dependents | undefined
  /** False while another fault of the probe hides the problem. */
  is_seen: boolean
  /** It is open, and people have not got it. */
  is_due: boolean
}

/** These take little time to read, whatever the number of monitors. Readiness shows them too. */
export interface InstallationEvidence {
  now_ms: number
  probes: readonly ProbeFact[]
  /** Null: this coordinator has no built-in probe. */
  built_in: BuiltInStatus | null
  references: readonly { address: string; domain: string }[]
  replica: { problem: string | null } | null
  /** Only with an offline root key: when the last certificate ends. Without `probe`, the coordinator's. */
  offline_certificates?: readonly { probe?: { id: string; name: string }; until_ms: number }[] | undefined
  /** Without those of the probes, which are in their health reports. */
  account_certificates?: readonly OwnCertificate[] | undefined
  /** Only with MAILSCOUT_HOST_NAME. */
  https?: HttpsStatus | undefined
  backups: DailyBackups | null
  upgrade?: Upgrade | null
  lost_key?: LostKey | null
  /** Null: the database is not the embedded one. */
  disk: DiskUse | null
  failing_work: readonly FailingWork[]
  silent_monitors: readonly SilentMonitors[]
  shared_refusals?: readonly AlikeRefusals[]
  slowing_limits?: readonly SlowingLimit[]
  sms_overages: readonly SmsOverage[]
  /** All but the console. */
  sms_gateways: readonly GatewayEvidence[]
  alert_accounts?: readonly AccountEvidence[]
  /** Known only once the probes have been reviewed. `fleet_ids`: the probes that should be testing. */
  probe_faults?: { faults: readonly TracedFault[]; fleet_ids: readonly string[] }
}
