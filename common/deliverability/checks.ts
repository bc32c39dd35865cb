/** The deliverability checks, by the names that the probe, the API and `mailscout check` share. */

/** Checks of a domain's published records. `subject` is empty unless a comment describes it. */
export const domainChecks = [
  'dnssec',
  'mx',
  'spf',
  // Subject: `SELECTOR._domainkey.DOMAIN`.
  'dkim',
  'dmarc',
  'mta_sts',
  'tls_rpt',
  'dane',
  // Subject: `ADDRESS LIST`.
  'blocklist',
] as const

/** Checks of a returned message. `subject` is empty. */
export const messageChecks = ['message_spf', 'message_dkim', 'message_dmarc', 'reverse_dns', 'tls'] as const

export const checkNames = [...domainChecks, ...messageChecks] as const
export type CheckName = (typeof checkNames)[number]

/** The coordinator checks the registration itself, so that name is not on the probe link. */
export const summaryChecks = [...checkNames, 'registration'] as const
export type SummaryCheck = (typeof summaryChecks)[number]

/**
 * `absent`: not set up (only the coordinator knows whether it once was). `unknown`: could not be determined,
 * and counts as neither good nor bad, unless it lasts (see `countsIfLasting`). `good` with a code is advice.
 */
export const checkStatuses = ['good', 'bad', 'absent', 'unknown'] as const
export type CheckStatus = (typeof checkStatuses)[number]

export const checkTitles: Record<SummaryCheck, string> = {
  dnssec: 'DNSSEC',
  mx: 'MX',
  spf: 'SPF record',
  dkim: 'DKIM key',
  dmarc: 'DMARC record',
  mta_sts: 'MTA-STS',
  tls_rpt: 'TLS-RPT',
  dane: 'DANE',
  blocklist: 'Blocklist',
  message_spf: 'SPF',
  message_dkim: 'DKIM signature',
  message_dmarc: 'DMARC alignment',
  reverse_dns: 'Reverse DNS',
  tls: 'TLS',
  registration: 'Registration',
}

export const recordKinds = [
  'mx',
  'spf',
  'dkim',
  'dmarc',
  'mta_sts',
  'mta_sts_policy',
  'tls_rpt',
  'tlsa',
] as const
export type RecordKind = (typeof recordKinds)[number]

export const recordTitles: Record<RecordKind, string> = {
  mx: 'MX',
  spf: 'SPF',
  dkim: 'DKIM key',
  dmarc: 'DMARC',
  mta_sts: 'MTA-STS record',
  mta_sts_policy: 'MTA-STS policy',
  tls_rpt: 'TLS-RPT',
  tlsa: 'TLSA',
}
