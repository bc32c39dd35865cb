/** Exports the figures of mail servers for their owner's Prometheus. */
import type { ServerState } from '../../../../common/wire/server-report.ts'
import { isCurrent } from '../../../core/reporters/evidence.ts'
import type { MeasuredReporter } from '../../../store/reporters/reporters.ts'
import { formatLabels, gaugesText, type Metric } from './prometheus.ts'

type Figure = [name: string, help: string, read: (state: ServerState) => number | boolean | null | undefined]

const figures: Figure[] = [
  ['running', 'Whether the mail system is running (0 or 1)', ({ is_running }) => is_running],
  ['queue_messages', 'Messages in the queue', ({ queue }) => queue?.messages],
  ['queue_deferred', 'Messages that wait for another attempt', ({ queue }) => queue?.deferred],
  ['queue_held', 'Messages that are held or frozen', ({ queue }) => queue?.held],
  ['queue_oldest_seconds', 'Age of the oldest message', ({ queue }) => queue && (queue.oldest_s ?? 0)],
  ['queue_partial', 'Whether the queue figures are lower bounds (0 or 1)', ({ queue }) => queue?.is_partial],
  ['spool_free_bytes', "Free space on the queue's disk", ({ spool }) => spool?.free_bytes],
  ['spool_size_bytes', "Size of the queue's disk", ({ spool }) => spool?.total_bytes],
  ['spool_free_inodes', "Free inodes on the queue's disk", ({ spool }) => spool?.free_inodes],
  [
    'log_partial',
    "Whether the providers' counts are lower bounds (0 or 1)",
    ({ traffic }) => traffic?.is_partial,
  ],
]

const metric = (name: string, help: string): Metric => ({
  name: `mailscout_reporter_${name}`,
  help,
  lines: [],
})

/** A silent reporter has only the time of its last report, so that old figures do not pass for new ones. */
export function reporterMetricsOf(reporters: readonly MeasuredReporter[], nowMs: number): string {
  if (reporters.length === 0) return ''
  const reported = metric('last_report_timestamp_seconds', 'When it last reported, in Unix time')
  const byDomain = metric('domain_deferred', 'Deferred messages of the 20 recipient domains with the most')
  const byProvider = metric('provider_recipients', 'Recipients of the last day, by provider and outcome')
  const gauges = figures.map(([name, help, read]) => ({ ...metric(name, help), read }))
  for (const { id, name, customer_name, state, reported_at } of reporters) {
    const own = { customer: customer_name ?? '', reporter: name, reporter_id: id }
    const add = ({ name, lines }: Metric, value: number, labels = {}) =>
      lines.push(`${name}{${formatLabels({ ...own, ...labels })}} ${value}`)
    add(reported, reported_at / 1000)
    if (!isCurrent(reported_at, nowMs)) continue
    for (const gauge of gauges) {
      const value = gauge.read(state) ?? null
      if (value !== null) add(gauge, Number(value))
    }
    // Prometheus rejects a duplicate series.
    const deferrals = new Map(state.queue?.deferrals.map(({ domain, messages }) => [domain, messages]))
    for (const [domain, messages] of deferrals) add(byDomain, messages, { domain })
    const providers = new Map(state.traffic?.providers.map((counts) => [counts.provider, counts]))
    for (const [provider, counts] of providers)
      for (const outcome of ['delivered', 'rejected'] as const)
        add(byProvider, counts[outcome], { provider, outcome })
  }
  return `\n${gaugesText([reported, ...gauges, byDomain, byProvider])}`
}
