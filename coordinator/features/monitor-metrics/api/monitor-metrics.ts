/** Exports monitors in the Prometheus text format, for a customer's own monitoring. */

import { Registry } from '@prometheus-io/client'
import { dayMs } from '../../../../common/durations.ts'
import { MailscoutError } from '../../../../common/errors.ts'
import { type ApiServer, type RouteContext, read, whoseList } from '../../../api/context.ts'
import { listsAtMost } from '../../../api/small-requests.ts'
import { decisions } from '../../../contract/monitors/monitors.ts'
import { field, OwnerFilter, query, Text } from '../../../contract/schemas.ts'
import { teamId } from '../../../core/access/team.ts'
import { certificatesOf, portOfTest } from '../../../core/monitors/certificates.ts'
import { pluginStateOf, pluginStates } from '../../../core/monitors/plugin-state.ts'
import { evaluationDelayS } from '../../../core/monitors/time-to-alert/detection-bound.ts'
import { smallSizes } from '../../../flow/small-work.ts'
import { databaseNowMs } from '../../../store/db/clock.ts'
import { listDomains } from '../../../store/domains/domains.ts'
import { readEvaluationLagS } from '../../../store/evaluation/evaluation-queue.ts'
import { readMeasuredReporters } from '../../../store/reporters/reporters.ts'
import { type MeasuredMonitor, readMeasuredMonitors } from '../store/monitor-metrics.ts'
import { domainMetricsOf } from './domain-metrics.ts'
import { formatLabels, gaugesText, type Labels, type Metric } from './prometheus.ts'
import { reporterMetricsOf } from './reporter-metrics.ts'

/** Keeps a scrape within Prometheus' timeout of 10 s. */
const monitorsMax = 10_000

const Metrics = field(
  Text,
  'Prometheus text format',
  'mailscout_monitor_decision{customer="Acme",monitor="Acme mail",' +
    'monitor_id="01a10b30-11b7-78d0-9738-f7d93d9c1724",decision="up"} 1',
)

export function registerMonitorMetrics(app: ApiServer, context: RouteContext): void {
  const schema = {
    tags: ['monitors'],
    operationId: 'getMonitorMetrics',
    summary: 'Get Prometheus metrics for monitors, domains and queues',
    description:
      'For your own monitoring. Put the API key in the `authorization` section of the scrape ' +
      'configuration. A read-only key is enough.',
    produces: ['text/plain'],
    querystring: query({ customer_id: OwnerFilter }),
    response: { 200: Metrics },
  }
  const config = { needs: 'read', heavy: true, smallIf: listsAtMost(smallSizes.monitors) } as const
  app.get('/metrics', { config, schema }, async (request, reply) => {
    const whose = whoseList(request, request.query.customer_id)
    const [monitors, domains, nowMs] = await read(context, whose, async (sql) => [
      await readMeasuredMonitors(sql, whose, monitorsMax),
      await listDomains(sql, whose, { before: undefined, limit: monitorsMax }),
      await databaseNowMs(sql),
    ])
    if (monitors === null)
      throw new MailscoutError(
        'REQUEST_INVALID',
        `There are more than ${monitorsMax} monitors: scrape each customer separately, with customer_id`,
        { field: 'customer_id' },
      )
    // No customer's transaction sees the operator's own reporters.
    const reporters = await read(context, whose === teamId ? null : whose, (sql) =>
      readMeasuredReporters(sql, whose),
    )
    const delayS = evaluationDelayS(await read(context, null, readEvaluationLagS))
    const ofOthers = domainMetricsOf(domains) + reporterMetricsOf(reporters, nowMs)
    return reply
      .type(Registry.PROMETHEUS_CONTENT_TYPE)
      .send(`${metricsOf(monitors, nowMs, delayS)}\n${ofOthers}`)
  })
}

function metricsOf(monitors: readonly MeasuredMonitor[], nowMs: number, evaluation_delay_s: number): string {
  const metric = (name: string, help: string): Metric => ({
    name: `mailscout_monitor_${name}`,
    help,
    lines: [],
  })
  const decision = metric('decision', 'Whether the monitor has this status (0 or 1)')
  const state = metric(
    'state',
    'The status as a Nagios plugin gives it: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN',
  )
  const incidents = metric('open_incidents', 'Open incidents of the monitor')
  const paused = metric('paused', 'Whether the monitor is paused, so its status is not current (0 or 1)')
  const duration = metric('test_seconds', 'How long the last test took, if it passed')
  const passed = metric('last_pass_timestamp_seconds', 'When a test last passed, in Unix time')
  const certificate = metric('certificate_days_left', 'Days until the certificate expires')
  for (const { id, name, customer_name, target, vantages, ...monitor } of monitors) {
    const own = formatLabels({ customer: customer_name, monitor: name, monitor_id: id })
    const add = ({ name, lines }: Metric, value: number, labels: Labels = {}) =>
      lines.push(`${name}{${[own, formatLabels(labels)].filter((part) => part !== '').join()}} ${value}`)
    for (const one of decisions) add(decision, one === monitor.decision ? 1 : 0, { decision: one })
    const last_test_ms =
      vantages.length === 0 ? null : Math.max(...vantages.map(({ finished_ms }) => finished_ms))
    add(
      state,
      pluginStates.indexOf(pluginStateOf({ ...monitor, last_test_ms, evaluation_delay_s }, nowMs).state),
    )
    add(incidents, monitor.has_incident ? 1 : 0)
    add(paused, monitor.is_paused ? 1 : 0)
    // Two locations in one region would produce a duplicate series, which Prometheus rejects.
    for (const { region, rtt_ms, passed_ms } of lastOf(vantages, ({ region }) => region)) {
      if (rtt_ms !== null) add(duration, rtt_ms / 1000, { region })
      if (passed_ms !== null) add(passed, passed_ms / 1000, { region })
    }
    const met = certificatesOf(
      vantages.map((location) => ({ ...location, port: portOfTest(target, location) })),
    )
    // If a server has several certificates, report the one that expires first.
    const lastToEnd = met.toSorted((a, b) => b.valid_until - a.valid_until)
    for (const { host, port, valid_until } of lastOf(lastToEnd, ({ host, port }) => `${host} ${port}`))
      add(certificate, (valid_until - nowMs) / dayMs, { host, port })
  }
  return gaugesText([decision, state, incidents, paused, duration, passed, certificate])
}

const lastOf = <T>(items: readonly T[], keyOf: (item: T) => string): T[] => [
  ...new Map(items.map((item) => [keyOf(item), item])).values(),
]
