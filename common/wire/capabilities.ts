/**
 * Additions to the probe link since version 0.2. Each side announces the ones that it understands during the
 * handshake, and uses only those that the other side has announced. Unknown names are ignored.
 */
import { Type } from 'typebox'

export const capabilities = [
  // `login_skipped` and `login_delay_s` in a result's detail, and `retry_login` in a job.
  'login_backoff',
  // `customer_id` in an assignment and in a job.
  'fair_share',
  // `abilities` in a health report, `relay` and `direction` in a result's detail, `submission` in a target.
  'abilities',
  // The coordinator may ask a probe to discover the services of a domain.
  'discovery',
  // `ca`, `legacy_tls` and `auth.oauth` in a target, and the frames `want_token` and `token`.
  'connect_options',
  // The frames `check_domain`, `domain_checked` and `sample`, `hops` in a result's detail, and `sending` in a
  // health report.
  'deliverability',
  // `relay_per_hour` in a health report.
  'relay_cap',
  // `overdue_s` in a plan, the cause `follow_up` of a result, and `short_timeout_s` in its detail.
  'follow_ups',
  // The check and the record `tls_rpt` in a domain's report.
  'tls_rpt',
  // `listing` in a blocklist. The probe also knows the codes of lists other than Spamhaus.
  'blocklist_codes',
  // Route checks of services, with `key_type` in their detail.
  'service_routes',
  // `network_ok` in a result's detail.
  'control_lookup',
  // `reason_code` and `relay_per_hour` in a result's detail.
  'reason_codes',
  // `inbox_source` in a health report.
  'inbox_source',
  // `greeting` of a discovered service.
  'greetings',
  // `mx_answer` in a result's detail.
  'mx_answer',
  // `preferred_mx`, `mx_accepts`, `dsn_host` and `dsn_recipient` in a result's detail.
  'more_evidence',
  // `forward_mailbox` in a manifest, and `forward_mailbox_problem` in a health report.
  'forwards',
  // `peers` in a manifest, `peer_check` in a result's detail, and `peer_checks` in a health report.
  'peer_checks',
  // `storage_problem`, `traffic` and `return_domain_missing_s` in a health report.
  'impairments',
  // `attempts` in a batch.
  'attempts',
  // The frames `request` and `response`.
  'requests',
  // `network` in a health report.
  'network',
  // `mail` in a manifest and in a health report, and the request `mail_trial`.
  'central_mail',
  // `last_failed_attempt` and `other_failed_attempt` in a result's detail.
  'attempt_times',
  // `address` in a manifest and in a health report.
  'address_change',
  // `submission_hosts` in the request `doctor`.
  'submission_ports',
  // `tls: none` and `verify_tls` of an account's server, and `certificate` of a discovered service.
  'tls_choices',
] as const
export type Capability = (typeof capabilities)[number]
export type Capabilities = readonly Capability[]

export const CapabilityNames = Type.Array(Type.String({ maxLength: 40 }), { maxItems: 100 })

/** What both sides understand. A side older than 0.3 announces nothing. */
export const sharedCapabilities = (announced: readonly string[] = []): Capabilities =>
  capabilities.filter((name) => announced.includes(name))
