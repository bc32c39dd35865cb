/** What Prometheus reads at /metrics. The gauges about due work query the database on each scrape. */
import { Counter, Gauge, type Registry } from '@prometheus-io/client'
import { registryWithProcessMetrics } from '../../common/process-metrics.ts'
import type { Runtime } from '../../common/runtime.ts'
import { severity } from '../core/operations/readiness/item.ts'
import type { Readiness } from '../core/operations/readiness/readiness.ts'
import { backgroundFailures } from '../helpers/background.ts'
import type { Hub } from '../hub/server.ts'
import type { Database } from '../store/db/database.ts'
import { type Backlog, readBacklog } from '../store/operations/backlog.ts'
import { type DueRows, type QueueState, queueStatesOf } from '../store/queues/due-rows.ts'
import { heavyTasks } from './worker-pool/pool.ts'

type WatchedHub = Pick<Hub, 'sessions' | 'counts'>
export type Metrics = { registry: Registry; watch(hub: WatchedHub): void }

/** Prometheus gives a scrape 10 s. */
const readinessMsMax = 5_000

export function createMetrics(
  { database, runtime, dueRows = [] }: { database: Database; runtime: Runtime; dueRows?: readonly DueRows[] },
  readReadiness: () => Promise<Readiness>,
): Metrics {
  const registry = registryWithProcessMetrics()
  registry.registerMetric(backgroundFailures)
  registry.registerMetric(heavyTasks)
  let hub: WatchedHub | null = null
  new Gauge({
    name: 'mailscout_probe_sessions',
    help: 'Probes connected to this coordinator',
    registers: [registry],
    collect() {
      this.set(hub?.sessions.size ?? 0)
    },
  })
  new Counter({
    name: 'mailscout_records_set_aside_total',
    help: 'Records from probes that the database rejected; each is in the log',
    registers: [registry],
    collect() {
      this.reset()
      this.inc(hub?.counts.setAside ?? 0)
    },
  })
  let reading: Promise<unknown> | undefined
  new Gauge({
    name: 'mailscout_unready',
    help: 'The items of the readiness list (GET /v1/readiness): 0 ok, 1 warning, 2 failing',
    labelNames: ['item'],
    registers: [registry],
    async collect() {
      // Concurrent scrapes share one read. If it is slow or fails, they get the previous values.
      reading ??= readReadiness()
        .then(({ items }) => {
          this.reset()
          for (const { id, status } of items) this.set({ item: id }, severity[status])
        })
        .catch(() => {})
        .finally(() => {
          reading = undefined
        })
      const late = Promise.withResolvers<void>()
      await Promise.race([reading, late.promise]).finally(runtime.setTimer(readinessMsMax, late.resolve))
    },
  })
  addBacklog(registry, database)
  if (dueRows.length > 0) addQueues(registry, database, dueRows)
  return {
    registry,
    watch(started) {
      hub = started
    },
  }
}

function addQueues(registry: Registry, database: Database, queues: readonly DueRows[]): void {
  const read = shared(queueStatesOf(database.system, queues))
  const gauge = (name: string, help: string, of: readonly DueRows[], value: (state: QueueState) => number) =>
    new Gauge({
      name: `mailscout_queue_${name}`,
      help,
      labelNames: ['queue'],
      registers: [registry],
      async collect() {
        const stateOf = await read()
        for (const rows of of) this.set({ queue: rows.queue }, value(stateOf(rows)))
      },
    })
  const timed = queues.filter(({ column }) => column !== null)
  gauge('lag_seconds', 'For how long the oldest item has been due', timed, ({ lag_ms }) =>
    Math.max(0, (lag_ms ?? 0) / 1000),
  )
  gauge('failed_items', 'Items whose latest attempt failed', queues, ({ failing }) => failing)
}

/** A scrape collects its gauges concurrently, and they share one query. */
function shared<T>(read: () => Promise<T>): () => Promise<T> {
  let reading: Promise<T> | undefined
  return () => {
    reading ??= read().finally(() => {
      reading = undefined
    })
    return reading
  }
}

function addBacklog(registry: Registry, database: Database): void {
  const read = shared(() => readBacklog(database.system))
  const gauge = (
    name: string,
    help: string,
    label: string | string[],
    values: (backlog: Backlog) => [string | string[], number][],
  ) =>
    new Gauge({
      name: `mailscout_${name}`,
      help,
      labelNames: [label].flat(),
      registers: [registry],
      async collect() {
        const backlog = await read()
        this.reset()
        for (const [key, value] of values(backlog)) this.labels(...[key].flat()).inc(value)
      },
    })
  gauge('monitors', 'Monitors by status', 'decision', ({ monitors }) =>
    monitors.map((count) => [count.decision, count.monitors]),
  )
  gauge(
    'notifications',
    'Notifications in the last 24 h, by channel and state',
    ['channel', 'state'],
    ({ pages }) => pages.map(({ channel, state, count }) => [[channel, state], count]),
  )
  gauge(
    'blocked_monitors',
    'Monitors whose mail server rejects this probe by policy',
    'probe',
    ({ blocked }) => blocked.map(({ probe, count }) => [probe, count]),
  )
  gauge(
    'junk_monitors',
    'Monitors whose replies to this probe land in the spam folder',
    'probe',
    ({ junk }) => junk.map(({ probe, count }) => [probe, count]),
  )
  gauge(
    'probe_info',
    'The region and version of each probe; always 1',
    ['probe', 'region', 'version'],
    ({ probes }) => probes.map(({ name, region, version }) => [[name, region, version], 1]),
  )
  gauge('probe_connected', 'Whether the probe is connected to any coordinator', 'probe', ({ probes }) =>
    probes.map(({ name, connected }) => [name, Number(connected)]),
  )
  gauge('probe_drained', 'Whether the probe is drained, so that it may be offline', 'probe', ({ probes }) =>
    probes.map(({ name, drained }) => [name, Number(drained)]),
  )
  gauge('due_work_oldest_seconds', 'Age of the oldest overdue work, by kind', 'kind', ({ oldest_s }) =>
    Object.entries(oldest_s),
  )
  gauge('rollup_age_seconds', 'Time since the end of the latest rollup', 'period', ({ rollup_age_s }) => [
    ['hour', rollup_age_s],
  ])
}
