/** A sample of every kind of warning. The record is exhaustive, like those of causes.ts. */

import { problems } from '../../../common/deliverability/problems.ts'
import { dayMs, hourMs } from '../../../common/durations.ts'
import { linkRefusals } from '../../../coordinator/core/fleet/link-refusal.ts'
import { builtInProbeId } from '../../../coordinator/core/operations/built-in.ts'
import { alertOf } from '../../../coordinator/core/warnings/alerts.ts'
import {
  kindOf,
  subjectOf,
  type WarningKind,
  warningKinds,
} from '../../../coordinator/core/warnings/kinds.ts'
import type { CloseReason, Warning } from '../../../coordinator/core/warnings/warning.ts'
import { holds } from '../../../coordinator/features/registrations/core/registration.ts'
import { gatewayEvidence, gatewayFailures, probeFact } from '../samples/readiness-samples.ts'
import { customer, domain, host, now_ms, type Sample, since_ms } from './scene.ts'

const listed = '554 5.7.1 Service unavailable; Client host [192.0.2.7] blocked using bl.example'
const failures = [{ region: 'Singapore', cause: { code: 'no_connection', reason_code: 'timed_out', host } }]
const loss = { lost: 4, sent: 20, by_mx: [{ mx: host, lost: 4, sent: 20 }] }
const trend = { domain, since: '2026-11-21', failed: 140, total: 152 }
const spool = { host, short_of: 'bytes', total_bytes: 43e9, needed_bytes: 15e6, free_inodes: 9000 }
const destination = { channel: 'slack', owner: 'Support', address: 'hooks.example', reason: '404 no_service' }

const details: Partial<Record<string, string>> = {
  spf_too_many_lookups: 'The record needs 12 DNS lookups.',
}

/** The problems that open a warning. Those that no other kind claims are shown as `mx`. */
const problemsOf = (pattern: RegExp) =>
  Object.entries(problems)
    .filter(([code, { severity }]) => severity !== 'advice' && pattern.test(code))
    .map(([code]) => ({
      code,
      key: code === 'listed' ? '192.0.2.25 bl.example' : domain,
      detail: details[code] ?? '',
    }))

/** A fault is worded where it is found. */
const found = (kind: WarningKind, ...evidence: object[]): object[] =>
  evidence
    .flatMap((one) => kindOf(kind).observe({ now_ms, built_in: null, ...one } as never))
    .map(({ facts }) => facts)

const healthy = {
  ...probeFact('eu'),
  id: 'p1',
  name: 'fra-1',
  state: 'connected',
  return_domain: 'fra.example',
  monitors_held: 40,
}
const impaired = (code: string, more = {}) => ({
  probe: { ...healthy, impairments: [code], ...more },
  quorum_losses: new Map([['p1', [{ cause: code, monitors: 12, timeout_s: 60 }]]]),
})
const unanswered = { reference: 'ref@scout.example', returned: false }
const loginFailed = 'The login at imap.example failed: Authentication failed.'

const sharedBy = (count: number, trace: object) => {
  const fleet_ids = ['fra-1', 'iad-1', 'syd-1']
  const faults = fleet_ids.slice(0, count).map((id) => ({
    id,
    trace: { domain: '', probe: { id, name: id }, since_ms, quote: null, ...trace },
    covers: true,
    monitors: 25,
    is_seen: true,
    is_due: true,
  }))
  return { probe_faults: { faults, fleet_ids } }
}

const samples: Record<WarningKind, object[]> = {
  failing_since_edit: [
    { cause: 'edit', failures },
    { cause: 'forward_mailbox', failures },
  ],
  never_passed: [{ failures }],
  mail_loss: [loss],
  mail_rejected: [{ ...loss, response: '550 5.7.1 Message rejected under suspicion of spam' }],
  forward_refused: [
    { code: 'sender_refused', response: listed },
    { code: 'refusal_unclear', response: '550 5.7.1 Denied by policy' },
  ],
  location_failing: [{ failures, is_proven: true }],
  sender_blocked: [{ locations: [{ region: 'Singapore', server: host, words: listed }] }],
  filed_as_junk: [{ locations: [] }, { locations: [], in_mailbox: true }],
  route_failing: [{ mx: `mx2.${domain}`, family: 'ipv6', since_ms, outcome: 'unreachable', words: null }],
  former_mx: [{ host, domain, mx: ['10 mx.hoster.example'] }],
  certificate_expires: [3, -1].map((days) => ({
    servers: [{ host, port: 25, valid_until: now_ms + days * dayMs }],
  })),
  near_limit: [{ what: 'quota_percent', value: 91, limit: 90 }],
  search_unfinished: [{}],
  oauth_rejected: [{ locations: [] }],
  responder_outdated: [{ root_key: 'KEY' }],
  dnssec: problemsOf(/^dnssec_/),
  mx: problemsOf(/^(?!dnssec_|spf_|dkim_|dmarc_|mta_sts_|dane_|handshake_|listed|reverse_dns_|tls_)/),
  spf: problemsOf(/^spf_/),
  dkim: problemsOf(/^dkim_/),
  dmarc: problemsOf(/^dmarc_/),
  mta_sts: problemsOf(/^mta_sts_/),
  dane: problemsOf(/^(dane|handshake)_/),
  blocklisted: problemsOf(/^listed/),
  reverse_dns: problemsOf(/^reverse_dns_/),
  outgoing_tls: problemsOf(/^tls_/),
  sender_failing: [
    { ...trend, sender: 'news.example', cause: { code: 'dkim_invalid', name: domain, selector: 's1' } },
  ],
  tls_failing: [{ ...trend, mx: host, reason: 'certificate-expired' }],
  domain_registration: [
    { is_own: true, days: 12, holds: [] },
    { is_own: true, days: -3, holds: [] },
    ...holds.map((hold) => ({ is_own: true, days: 300, holds: [hold] })),
    { is_own: false, days: 300, holds: ['client hold'] },
  ].map(({ is_own, days, holds }) => ({
    name: is_own ? domain : 'hoster.example',
    is_own,
    answer: { at_ms: now_ms, registry_ms: now_ms + days * dayMs, registrar_ms: null, holds },
  })),
  reports_stopped: [{ domain, kind: 'dmarc', last_ms: now_ms - 5 * dayMs }],
  queue_piling: [
    { messages: 312, domains: ['partner.example'], oldest_s: 3600, response: '421 4.7.0 Try again later' },
  ],
  spool_full: [
    { ...spool, free_bytes: 1e9 },
    { ...spool, free_bytes: 2e6 },
  ],
  provider_rejecting: [
    { host, provider: 'outlook', delivered: 0, rejected: 41, response: '550 5.7.1 ... block list (S3150)' },
    { host, provider: 'other', delivered: 1, rejected: 4, response: '554 5.7.1 ... Relay access denied' },
  ],
  sending_surge: ['login', 'local_user'].map((by) => ({
    host,
    by,
    system: 'postfix',
    log: 'journal',
    recipients: 4200,
    usual_recipients: 12,
    queue_id: '83895134',
    omitted: 0,
  })),
  filter_open: [
    { host, messages: 57, text: 'connect to Milter service inet:localhost:11332: Connection refused' },
  ],
  blocklist_broken: [
    { host, messages: 9, text: '554 5.7.1 ... blocked using zen.spamhaus.org; Error: open resolver' },
  ],
  reporter_silent: [{ host, reported_ms: since_ms }],
  probe: found(
    'probe',
    impaired('offline', { state: 'lost', impairments: [] }),
    impaired('refused', {
      state: 'lost',
      impairments: [],
      link_refusal: { code: 'key_unknown', address: null, at_ms: now_ms },
    }),
    impaired('too_old', {
      state: 'lost',
      impairments: [],
      version: '0.7.0',
      link_refusal: { code: 'version_unsupported', address: null, at_ms: now_ms },
    }),
    impaired('disk_full'),
    impaired('disk_failing'),
    impaired('clock_wrong', { clock_offset_ms: 420_000 }),
    {
      probe: { ...healthy, id: builtInProbeId, name: 'built-in' },
      built_in: { state: 'failed', problem: 'out of memory' },
    },
  ),
  inbox: found(
    'inbox',
    impaired('inbox_failing', { inbox_detail: loginFailed }),
    impaired('return_domain_missing'),
    impaired('inbox_unreachable'),
  ),
  relay: found(
    'relay',
    impaired('relay_failing', { abilities: { relay_problem: '535 5.7.8 Bad credentials' } }),
  ),
  port_25: found('port_25', impaired('port_25_blocked')),
  probe_duplicate: found('probe_duplicate', impaired('runs_twice')),
  probe_results: found('probe_results', {
    probe: healthy,
    missing_results: new Map([['p1', { monitors: 12 }]]),
  }),
  shared_cause: found(
    'shared_cause',
    sharedBy(2, { source: 'link' }),
    sharedBy(3, { source: 'link', refusal: linkRefusals.key_unknown }),
    sharedBy(2, { source: 'version', version: '0.7.0' }),
    ...['link', 'root_key', 'clock', 'port_25', 'results'].map((source) => sharedBy(3, { source })),
    ...['provider', 'zone', 'mx'].map((source) => sharedBy(3, { source, domain: 'example.net' })),
  ),
  probe_rejected: [{ name: 'fra-1', rejected_by: 14 }],
  probe_listed: [{ name: 'fra-1', listings: '192.0.2.7 is listed on bl.example, which answers 127.0.0.2.' }],
  relay_capped: [{ name: 'fra-1', customer_name: customer.name, per_hour: 60 }],
  destination_failing: [destination],
  destination_disabled: [destination],
  reference: found('reference', {
    references: [{ address: unanswered.reference }],
    probes: [{ ...healthy, selfChecks: [unanswered, unanswered] }],
  }),
  backup: found('backup', { backups: { was_tried: true, problem: 'ENOSPC: no space left on device' } }),
  upgrade_backup: found('upgrade_backup', { upgrade: { at_ms: now_ms, problem: 'it took more than 5 min' } }),
  disk: found('disk', { disk: { free_bytes: 150e6 } }),
  replica: found('replica', { replica: { problem: 'it is 5 min behind' } }),
  signing_certificate: found('signing_certificate', {
    offline_certificates: [{ until_ms: now_ms + 9 * dayMs }],
  }),
  account_certificate: found('account_certificate', {
    probes: [],
    account_certificates: [
      {
        account: 'alerts',
        host: 'smtp.hoster.example',
        port: 587,
        certificate: {
          subject: '',
          issuer: '',
          valid_from: now_ms - 81 * dayMs,
          valid_until: now_ms + 9 * dayMs,
        },
      },
    ],
  }),
  https: found('https', {
    https: {
      name: 'mailscout.hoster.example',
      certificate: { from_ms: now_ms - 64 * dayMs, until_ms: now_ms + 26 * dayMs },
      is_listening: true,
      problem: { code: 'port_closed', detail: 'Timeout during connect', foreign: [], own: [] },
      next_ms: null,
    },
  }),
  key_lost: found('key_lost', { lost_key: { name: 'coordinator.pem', folder: '/data/keys', advice: '' } }),
  report_mailbox: found(
    'report_mailbox',
    { report_mailbox: { failing_since: now_ms - hourMs, problem: loginFailed } },
    { report_mailbox: { is_shared: true, read_at: now_ms, last_report_at: now_ms - 5 * dayMs } },
  ),
  forward_mailbox: found('forward_mailbox', {
    probes: [{ ...healthy, forward_mailbox_problem: loginFailed }],
  }),
  forwards_refused: found('forwards_refused', {
    shared_refusals: [{ customers: 9, response: '550 5.7.23 SPF validation failed' }],
  }),
  sms_gateway: found(
    'sms_gateway',
    { sms_gateways: [gatewayEvidence({ failures: gatewayFailures({ affects_alerts: true }) })] },
    {
      sms_gateways: [
        gatewayEvidence({
          name: 'twilio',
          blocked: { at_ms: now_ms, said: 'undelivered, error 30034', cause: 'sender' },
        }),
      ],
    },
  ),
  alert_account: found('alert_account', {
    alert_accounts: [
      gatewayEvidence({
        name: 'Account for alert e-mails',
        kind: 'email',
        failures: gatewayFailures({
          said: '550 5.4.5 Daily user sending limit exceeded',
          cause: 'limit',
          affects_alerts: true,
        }),
      }),
    ],
  }),
  background_work: found('background_work', {
    failing_work: [
      {
        name: `Evaluation for Mail (${customer.name})`,
        error: 'Cannot convert undefined or null to object',
        place: 1,
        count: 1,
      },
    ],
  }),
  silence: found('silence', {
    silent_monitors: ['* BYE Maximum number of connections exceeded', '* BYE disk full'].map((response) => ({
      count: 3,
      text: `No alert after 30 min without a pass (refused: ${response}). Last decision: status down, opened.`,
      customer_name: customer.name,
      monitor_name: 'Mail',
    })),
  }),
  sending_limit: found('sending_limit', {
    slowing_limits: [
      {
        holder: { kind: 'probe_account' },
        probe_name: 'eu-1',
        monitors: 12,
        period_s: 2400,
        has_customers: true,
      },
    ],
  }),
  sms_exceeded: [{ name: customer.name, service_level: 'basic', sms: 21, sms_per_day: 20, code: 'K7QX' }],
}

export function warningAlert(
  kind: WarningKind,
  close_reason: CloseReason | null = null,
  facts = samples[kind][0],
) {
  const warning = {
    id: '01a2091d-8c3a-7b52-8e07-3c9a091b0e14',
    kind,
    facts,
    urgency: 'high',
    since_ms,
    close_reason,
    closed_ms: close_reason && now_ms,
  }
  const type = subjectOf(kind)
  const subject = { type, id: 's1', name: type === 'reporter' ? 'mx1' : 'Mail', domain }
  return alertOf(warning as Warning, subject, { now_ms, mail_arrives: true })
}

export const warningSamples: Sample[] = warningKinds.flatMap((kind) =>
  samples[kind].map((facts): Sample => [kind, warningAlert(kind, null, facts)]),
)
