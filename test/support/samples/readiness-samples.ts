/** The readiness facts of two installations: one with nothing set up, and one that is complete. */

import type { ProbeFact } from '../../../coordinator/core/fleet/probe-fact.ts'
import type {
  GatewayEvidence,
  GatewayFailures,
} from '../../../coordinator/core/notifications/sms/delivery.ts'
import type { ReadinessFacts } from '../../../coordinator/core/operations/readiness/facts.ts'

export const sampleNowMs = Date.UTC(2026, 10, 23, 3, 26, 14)
const hourMs = 3_600_000
const id = (last: number) => `01936a00-0001-7000-8000-${String(last).padStart(12, '0')}`

export const bareFacts: ReadinessFacts = {
  now_ms: sampleNowMs,
  public_url: 'http://localhost:8080',
  responder_checksums: { script: 'a'.repeat(64), program: 'b'.repeat(64) },
  isDemo: false,
  has_one_customer: false,
  has_heartbeat: false,
  declines_dead_host_alert: false,
  dead_host_alerts: [],
  built_in: null,
  replica: null,
  backups: null,
  disk: null,
  unread: [],
  gateways: [{ name: 'console', kind: 'console' }],
  references: [],
  operator_others: [],
  failing_destinations: [],
  in_use: { sms: true, others: false },
  broken_methods: { count: 0, first: [] },
  email_only: { count: 0, first: [] },
  unwarned: { count: 0, first: [], is_chosen: true },
  root_key: 'ohZhHIXk1zH-bTPtwbNQorzHXuCckhArfJtNlxfGBuc',
  return_domains: [],
  trials: [],
  busy_mailboxes: [],
  loaded_probes: [],
  unusable_blocklists: [],
  on_call_gaps: [],
  unreached: [],
  outdated_responders: { count: 0, first: [] },
  long_pending: { count: 0, first: [] },
  operator_phone: null,
  operator_tests: [],
  operator_answered_ms: null,
  sms_gateways: [],
  probes: [],
  quorum_groups: [],
  is_team_unasked: false,
  watched_domains: 0,
  evaluation_lag_s: 0,
  failing_work: [],
  monitors: { count: 0, quorum_max: 0, sending: 0, withoutAlerts: { count: 0, first: [] } },
  password_error: null,
  newest: { customer_id: null, contact_id: null, policy_id: null },
  silent_steps: { count: 0, first: [] },
  untested: { count: 0, first: [] },
  silent_monitors: [],
  sms_overages: [],
  quorum_risks: new Map(),
  relay_loads: [],
}

const reference = { address: 'scout@reference.example', domain: 'reference.example' }
export const tripTo = (outcome = 'ok') => ({
  reference: reference.address,
  domain: reference.domain,
  outcome,
  returned: outcome === 'ok',
})

export const probeFact = (region: string, changes: Partial<ProbeFact> = {}): ProbeFact => ({
  id: id(region.charCodeAt(0)),
  name: `${region}-1`,
  region,
  asn: null,
  version: '0.9.0',
  drained: false,
  return_domain: `${region}.probe.example`,
  return_address: `rt@${region}.probe.example`,
  return_address_since_ms: 0,
  health: null,
  health_ms: sampleNowMs,
  last_seen_ms: sampleNowMs,
  has_valid_token: true,
  enrolment_refusal: null,
  link_refusal: null,
  changed_ms: 0,
  doctor: undefined,
  reach: undefined,
  warned_ms: {},
  impairments_seen: {},
  contradicted: 0,
  monitors: null,
  abilities: null,
  state: 'connected',
  needs_new_token: false,
  impairments: [],
  is_recovering: false,
  inbox_detail: '',
  rejected_by: 0,
  listings: null,
  relay_cap: null,
  monitors_held: 0,
  clock_offset_ms: null,
  selfChecks: [tripTo()],
  returned_ms: { [reference.domain]: sampleNowMs - 60_000 },
  ...changes,
})

const anHourAgo = sampleNowMs - hourMs

export const kannelTest = (arrived: boolean | null) => ({
  id: id(90),
  created_ms: anHourAgo,
  state: 'accepted',
  arrived,
})

export const gatewayEvidence = (changes: Partial<GatewayEvidence> = {}): GatewayEvidence => ({
  name: 'kannel',
  kind: 'http',
  failures: null,
  accepted_ms: null,
  test: null,
  blocked: null,
  arrivals: { test: null, answer: null, receipt: null },
  ...changes,
})

export const gatewayFailures = (changes: Partial<GatewayFailures> = {}): GatewayFailures => ({
  at_ms: anHourAgo,
  said: 'kannel answered 403: no credit',
  is_certain: true,
  unavailable_since_ms: null,
  cause: null,
  affects_alerts: false,
  ...changes,
})

export const readyFacts: ReadinessFacts = {
  ...bareFacts,
  has_heartbeat: true,
  public_url: 'https://mailscout.example',
  gateways: [{ name: 'kannel', kind: 'http' }],
  references: [reference],
  operator_phone: { address: '+61412345678', error: null },
  operator_tests: [kannelTest(true)],
  sms_gateways: [gatewayEvidence({ arrivals: { test: anHourAgo, answer: null, receipt: null } })],
  probes: [probeFact('eu'), probeFact('us')],
  watched_domains: 1,
  monitors: { count: 1, quorum_max: 2, sending: 1, withoutAlerts: { count: 0, first: [] } },
  newest: { customer_id: id(1), contact_id: id(2), policy_id: id(3) },
}
