/** What the dashboard calls the kinds of warning, and the reasons for closing one. */
import type { Finding } from '../api/resources.ts'

export const warningKinds: Record<Finding['kind'], string> = {
  certificate_expires: 'Certificate expiry',
  near_limit: 'Mailbox near a limit',
  route_failing: 'MX host failing',
  sender_blocked: 'Probe rejected',
  filed_as_junk: 'Replies in spam folder',
}

export const closedBecause: Record<NonNullable<Finding['close_reason']>, string> = {
  cleared: 'cleared',
  unobserved: 'closed after a week without evidence',
  monitor_paused: 'closed when the monitor was paused',
  monitor_deleted: 'closed when the monitor was deleted',
  target_changed: 'closed when the target was changed',
}
