/** API resources with defaults filled in, for tests of the dashboard's pure parts. */

import { statuses } from '../../../coordinator/core/monitors/display-status.ts'
import type {
  Counts,
  Incident,
  Monitor,
  Notification,
  Probe,
  Result,
} from '../../../coordinator/web/api/resources.ts'
import { inMaintenance } from '../../../coordinator/web/text/maintenance.ts'
import { statusOf } from '../../../coordinator/web/text/verdicts.ts'
import { sampleRules } from '../samples/sample-settings.ts'

export const nightMs = Date.UTC(2026, 10, 23, 3, 26, 14)
export const at = (secondsAgo: number): string => new Date(nightMs - secondsAgo * 1000).toISOString()

export const sampleMonitor = (given: Partial<Monitor> = {}): Monitor => ({
  id: 'm1',
  customer_id: 'c1',
  customer_name: 'Example Pty Ltd',
  name: 'Head office mail',
  kind: 'roundtrip',
  target: { address: 'scout@example.com' },
  ...sampleRules,
  accept_echo: false,
  follow_up: false,
  preset: 'classic',
  set_fields: [],
  daily_budget: null,
  forward_address: null,
  overdue_s: null,
  escalation_policy_id: 'e1',
  external_id: null,
  labels: {},
  customer_labels: {},
  locked_fields: [],
  etag: '"1"',
  edit_generation: 1,
  awaits_test: false,
  team_policy_id: null,
  effective_team_policy_id: null,
  alerts_team: false,
  created_at: at(86_400),
  decision: 'up',
  decision_reason: 'all_well',
  decision_since: at(840),
  watched_since: at(10_000_000),
  incident_id: null,
  maintenance: null,
  verdicts: [
    {
      probe_id: 'p1',
      probe_name: 'eu-1',
      region: 'eu',
      verdict: 'pass',
      at: at(60),
      reason: 'returned',
      rtt_ms: 900,
      return_address: null,
      relay: null,
      overdue_since: null,
      offline: false,
    },
    {
      probe_id: 'p2',
      probe_name: 'us-1',
      region: 'us',
      verdict: 'pass',
      at: at(90),
      reason: 'returned',
      rtt_ms: 1300,
      return_address: null,
      relay: null,
      overdue_since: null,
      offline: false,
    },
  ],
  open_warnings: 0,
  notices: [],
  routes: [],
  generation: 1,
  pause: null,
  mail_system_id: null,
  mail_system_name: null,
  group: 'example.com',
  certificates: [],
  detection_bound_lacks: [],
  messages_per_day: { received: 216, sent: 216 },
  warnings: [],
  detection_bound_s: 1660,
  detection_bound_now_s: 1660,
  working_vantages: 3,
  current_failure: null,
  running_tests: [],
  failing_regions: [],
  evaluation_delay_s: 0,
  ...given,
})

export const sampleResult = (given: Partial<Result> = {}): Result => ({
  id: 'r1',
  monitor_id: 'm1',
  probe_id: 'p1',
  region: 'eu',
  cause: 'slot',
  generation: 1,
  attempt: 1,
  slot_at: at(10),
  started_at: at(10),
  sent_at: at(10),
  returned_at: at(9),
  outcome: 'ok',
  last_failed_attempt: null,
  rtt_ms: 1000,
  stages: [],
  hops: [],
  stamp_at: null,
  clock_offset_ms: null,
  late_returned_at: null,
  place: null,
  detail: {},
  ...given,
})

export const lost = (given: Partial<Result> = {}): Result =>
  sampleResult({ outcome: 'timeout', place: 'accepted_then_lost', returned_at: null, rtt_ms: null, ...given })

export const sampleIncident = (given: Partial<Incident> = {}): Incident => ({
  id: 'i1',
  customer_id: 'c1',
  monitor_id: 'm1',
  monitor_name: 'Head office mail',
  monitor_kind: 'roundtrip',
  joined_incident_id: null,
  customer_name: 'Example',
  server: null,
  server_name: null,
  team: null,
  code: 'K7QX',
  kind: 'down',
  since_at: at(854),
  outage: null,
  opened_at: at(100),
  flapping: false,
  acknowledged_at: null,
  acknowledged_by: null,
  resolved_at: null,
  ending: given.resolved_at ? 'resolved' : null,
  cause: {
    outcome: 'timeout',
    place: 'accepted_then_lost',
    text: 'mail accepted, not back in 10 min',
    code: 'nothing',
  },
  diagnosis: null,
  vantages: [],
  every_test_failed: false,
  correction: null,
  quorum: null,
  ...given,
})

export const sampleNotification = (given: Partial<Notification> = {}): Notification => ({
  id: 's1',
  customer_id: 'c1',
  incident_id: 'i1',
  finding_id: null,
  channel: 'sms',
  kind: 'down',
  step: 0,
  round: 0,
  contact_name: 'Ann',
  contact_method_id: null,
  delivery: null,
  provider_id: null,
  address: '+61 491 570 156',
  text: 'DOWN Head office mail',
  state: 'accepted',
  ending: null,
  first_due_at: at(50),
  due_at: at(50),
  accepted_at: at(49),
  gateway: 'kannel',
  attempts: 1,
  hold: null,
  last_error: null,
  last_failure: null,
  ...given,
})

export const sampleProbe = (given: Partial<Probe> = {}): Probe => ({
  etag: '"1"',
  addresses: [],
  id: 'p1',
  name: 'eu-1',
  region: 'eu',
  asn: null,
  provider: null,
  return_address: 'rt@eu.probe.example',
  state: 'connected',
  drained_until: null,
  health: null,
  abilities: null,
  impairments: [],
  clock_offset_ms: 2,
  fails_widely: false,
  messages_per_day: { relay: null, return_mailbox: null },
  warnings: [],
  created_at: at(86_400),
  last_seen_at: at(4),
  version: '0.1.0',
  ...given,
})

/** What the coordinator would count. */
export function countsOf(
  monitors: readonly Monitor[],
  incidents: readonly Incident[],
  nowMs: number,
): Counts {
  const status = (monitor: Monitor) => (inMaintenance(monitor, nowMs) ? 'maintenance' : statusOf(monitor))
  const openOf = ({ id }: Monitor) =>
    incidents.find(({ monitor_id, resolved_at }) => monitor_id === id && resolved_at === null)
  const since = (monitor: Monitor) => openOf(monitor)?.since_at ?? monitor.decision_since
  return {
    monitors: monitors.length,
    standings: statuses.flatMap((each) => {
      const alike = monitors.filter((monitor) => status(monitor) === each)
      const first = each === 'up' ? null : (alike.map(since).toSorted()[0] ?? null)
      const flapping = alike.filter((monitor) => openOf(monitor)?.flapping).length
      return alike.length === 0 ? [] : [{ standing: each, monitors: alike.length, since: first, flapping }]
    }),
  }
}
