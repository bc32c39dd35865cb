/** Labels for warning kinds, close reasons and delivery options. */
import type { EscalationPolicy, Warning } from '../api/resources.ts'

export const warningKinds: Record<Warning['kind'], string> = {
  mail_loss: 'Mail is being lost',
  certificate_expires: 'Certificate expiry',
  near_limit: 'Mailbox near a limit',
  oauth_rejected: 'OAuth credentials rejected',
  responder_outdated: 'Responder needs the new root key',
  route_failing: 'Host or address failing',
  sender_blocked: 'Probe rejected',
  filed_as_junk: 'Replies in spam folder',
  mx: 'MX records',
  spf: 'SPF',
  dkim: 'DKIM',
  dmarc: 'DMARC',
  mta_sts: 'MTA-STS',
  dane: 'DANE',
  dnssec: 'DNSSEC',
  blocklisted: 'Blocklist',
  reverse_dns: 'Reverse DNS',
  outgoing_tls: 'Mail sent without TLS',
  sender_failing: 'Sender fails DMARC',
  tls_failing: 'Senders report TLS failures',
  reports_stopped: 'Reports have stopped',
  queue_piling: 'Mail piling up',
  spool_full: 'Queue disk space',
  reporter_silent: 'Reporter silent',
}

export const closedBecause: Record<NonNullable<Warning['close_reason']>, string> = {
  cleared: 'cleared',
  unobserved: 'closed after a week without evidence',
  monitor_paused: 'closed when the monitor was paused',
  monitor_deleted: 'closed when the monitor was deleted',
  target_changed: 'closed when the target was changed',
  reporter_revoked: 'closed when the reporter was revoked',
}

export const warningChannelNames: Record<EscalationPolicy['warnings'], string> = {
  free_channels: 'Not by SMS or voice',
  all_channels: 'By every channel',
  none: 'Never',
}
