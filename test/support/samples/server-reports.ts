import type { Deferral, QueueFigures, ServerReport } from '../../../common/wire/server-report.ts'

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
