import type { Deferral, QueueFigures, ServerReport } from '../../../common/wire/server-report.ts'
import type { ProviderCounts, Surge, Traffic } from '../../../common/wire/server-traffic.ts'

const gib = 2 ** 30

export const roomySpool = {
  free_bytes: 30 * gib,
  total_bytes: 40 * gib,
  needed_bytes: 15_360_000,
  free_inodes: 2_000_000,
}

/** By default, a provider that has throttled the server for 40 minutes. */
export const deferral = (changes: Partial<Deferral> = {}): Deferral => ({
  domain: 'outlook.com',
  messages: 312,
  recipients: 280,
  oldest_s: 2400,
  newest_s: 20,
  response: '451 4.7.650 The mail server has been temporarily rate limited',
  ...changes,
})

export function queueOf(...deferrals: Deferral[]): QueueFigures {
  const deferred = deferrals.reduce((sum, { messages }) => sum + messages, 0)
  const oldest_s = deferred === 0 ? null : Math.max(...deferrals.map((one) => one.oldest_s))
  return { messages: deferred, deferred, held: 0, oldest_s, is_partial: false, deferrals }
}

/** By default, a healthy Postfix with an empty queue. */
export const serverReport = (changes: Partial<ServerReport> = {}): ServerReport => ({
  v: 1,
  host: 'mx1.acme.example',
  system: 'postfix',
  is_running: true,
  log: 'journal',
  queue: queueOf(),
  spool: roomySpool,
  problems: [],
  refusals: [],
  tests: [],
  omitted: 0,
  ...changes,
})

/** `outcomes`, oldest first: `.` is a delivery, and `x` the rejection of another message and recipient. */
export function providerCounts(provider: string, outcomes: string): ProviderCounts {
  const delivered = outcomes.replaceAll('x', '').length
  const rejected = outcomes.length - delivered
  const different = Math.min(rejected, 10)
  const delivered_since = outcomes.length - 1 - outcomes.lastIndexOf('x')
  const response = '550 5.7.1 ... block list (S3150)'
  return {
    provider,
    delivered,
    rejected,
    recent: { delivered, rejected, rejected_recipients: different, rejected_messages: different },
    last_rejection: rejected === 0 ? null : { response, age_s: 60, delivered_since },
  }
}

export const surge = (changes: Partial<Surge> = {}): Surge => ({
  id: '1',
  by: 'login',
  queue_id: '83895134',
  recipients: 4200,
  usual_recipients: 12,
  since_s: 600,
  ...changes,
})

/** By default, a day without mail. */
export const counted = (changes: Partial<Traffic> = {}): { traffic: Traffic } => ({
  traffic: {
    covered_s: 86_400,
    is_partial: false,
    providers: [],
    surges: [],
    omitted_surges: 0,
    open_filter: null,
    broken_blocklist: null,
    ...changes,
  },
})
