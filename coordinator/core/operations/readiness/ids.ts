/** The readiness items. Programs and links to the manual rely on their ids. */

export const readinessTitles = {
  incomplete: 'Checklist incomplete',
  silent_monitors: 'Safety net',
  unreached_alerts: 'Alerts',
  background_work: 'Background work',
  evaluation_lag: 'Evaluation',
  settings: 'Setting names',
  public_url: 'Public URL',
  root_key: 'New root key',
  built_in_probe: 'Built-in probe',
  independent_probes: 'Independent probes',
  offline_probes: 'Probe connections',
  impaired_probes: 'Probe health',
  spare_locations: 'Spare locations',
  outgoing_mail: 'Test messages',
  relay_cap: 'Relay cap',
  references: 'Reference servers',
  return_domains: 'Return domains',
  new_locations: 'New locations',
  sms_gateways: 'SMS gateways',
  operator_phone: 'Alerts about Mailscout',
  heartbeat: 'Alert if this host fails',
  monitors: 'Monitors and alerting',
  pending_monitors: 'Pending monitors',
  passwords: 'Monitor passwords',
  backups: 'Daily backups',
  read_replica: 'Read replica',
  certificates: 'Certificates',
  forward_mailbox: 'Forward mailbox',
  report_mailbox: 'DMARC mailbox',
  policies: 'Escalation policies',
  team_alerts: 'On-call team',
  on_call_gaps: 'On-call schedules',
  contacts: 'Contact phones',
  destinations: 'Destinations',
  severe_warnings: 'Severe warnings',
  inboxes: 'Probe inboxes',
  rejected_probes: 'Probe sender reputation',
  listed_probes: 'Probes on blocklists',
  blocklists: 'Blocklists',
  clocks: 'Probe clocks',
  provider_limits: 'Provider limits',
  sms_per_day: 'Daily SMS limit',
  disk_space: 'Disk space',
}

export type ReadinessId = keyof typeof readinessTitles

export const readinessIds = Object.keys(readinessTitles) as readonly ReadinessId[]

/** For installations where the usual title would name something that they neither have nor need. */
export const otherTitles = {
  independent_probes: 'Probe connection',
  references: 'Self-checks',
} satisfies Partial<Record<ReadinessId, string>>
