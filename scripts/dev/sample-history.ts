/**
 * Adds a monitor with a month of made-up results and outages, so that charts, reports and lists have
 * something to show. The coordinator rolls the results up as if they had arrived late.
 */
import { dayMs, hourMs, minuteMs } from '../../common/durations.ts'
import { silentLogger as logger } from '../../common/log.ts'
import { systemRuntime as runtime, uuidv7 } from '../../common/runtime.ts'
import type { Cause } from '../../coordinator/core/incidents/cause.ts'
import type { DatabaseAddress, Sql } from '../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../coordinator/store/db/database.ts'
import type { AdmittedResult } from '../../coordinator/store/history/compact-form.ts'
import { insertResults } from '../../coordinator/store/history/insert-results.ts'
import { insertIncidentEvents, insertIncidents } from '../../coordinator/store/incidents/incident-log.ts'
import type { Started } from '../../demo/demo.ts'
import { demoDomains, findOrCreate } from '../../demo/setup.ts'

type Monitor = { id: string; name: string; customer_id: string; created_at: string }
type Probe = { id: string; region: string }
type Outage = { code: string; agoMs: number; lastsMs: number; cause: Cause } & Pick<
  AdmittedResult,
  'outcome' | 'detail'
>

const historyMs = 30 * dayMs
const intervalMs = 20 * minuteMs
const server = { mx: `mx.${demoDomains.sample}`, address: '192.0.2.25' }

const outages: Outage[] = [
  {
    code: 'K7QX',
    agoMs: 9 * hourMs,
    lastsMs: 45 * minuteMs,
    outcome: 'deferred',
    detail: { ...server, stage: 'rcpt', server_words: '452 4.3.1 Insufficient system storage' },
    cause: {
      outcome: 'deferred',
      place: 'deferred',
      text: 'deferred: 452 4.3.1 Insufficient system storage',
    },
  },
  {
    code: 'M4TR',
    agoMs: 12 * dayMs,
    lastsMs: 3 * hourMs,
    outcome: 'timeout',
    detail: server,
    cause: { outcome: 'timeout', place: 'accepted_then_lost', text: 'mail accepted, not back in 10 min' },
  },
]

/** Does nothing if the monitor has its history already. */
export async function addSampleHistory({ api, state, monitorId }: Started, address: DatabaseAddress) {
  const { customer_id, escalation_policy_id } = await api.get<Record<string, string>>(
    `/v1/monitors/${monitorId}`,
  )
  const monitor = await findOrCreate<Monitor>(api, '/v1/monitors', 'Sample history', {
    customer_id,
    escalation_policy_id,
    kind: 'roundtrip',
    // The reference server answers it, so `trial:break` causes only the demo's own incident.
    target: { address: `scout@${demoDomains.sample}`, host: '127.0.0.1', port: state.ports.reference },
    period_s: intervalMs / 1000,
  })
  const { data: probes } = await api.get<{ data: Probe[] }>('/v1/probes')
  const nowMs = runtime.wallMs()
  if (Date.parse(monitor.created_at) < nowMs - historyMs) return
  const database = await openDatabase({ address, logger, runtime })
  try {
    await database.system.begin((sql) => insertHistory(sql, monitor, probes, nowMs))
  } finally {
    await database.close()
  }
}

async function insertHistory(sql: Sql, monitor: Monitor, probes: Probe[], nowMs: number): Promise<void> {
  const fromMs = nowMs - historyMs
  for (const [place, probe] of probes.entries()) {
    const offsetMs = Math.round((place * intervalMs) / probes.length)
    const results = Array.from({ length: historyMs / intervalMs - 1 }, (_, slot) =>
      resultAt(monitor, fromMs + offsetMs + slot * intervalMs, place, nowMs),
    )
    await insertResults(sql, probe, results)
  }
  for (const outage of outages) await insertOutage(sql, monitor, probes, outage, nowMs - outage.agoMs)
  await sql`update monitors set created_at = ${fromMs} where id = ${monitor.id}`
  await sql`update monitor_states set watched_since = ${fromMs} where monitor_id = ${monitor.id}`
}

function resultAt(
  { id, customer_id }: Monitor,
  startedMs: number,
  place: number,
  nowMs: number,
): AdmittedResult {
  const outage = outages.find(
    ({ agoMs, lastsMs }) => startedMs >= nowMs - agoMs && startedMs < nowMs - agoMs + lastsMs,
  )
  // Slower by day and from farther away, with some noise.
  const daytime = Math.sin((2 * Math.PI * startedMs) / dayMs)
  const rttMs = Math.round(1500 + 400 * place + 300 * daytime + 500 * Math.random() ** 4)
  return {
    id: uuidv7({ ...runtime, wallMs: () => startedMs }),
    customer_id,
    monitor_id: id,
    generation: 0,
    cause: 'slot',
    job_id: null,
    attempt: 1,
    first_test_id: null,
    slot: 0,
    slot_at: startedMs,
    started_at: startedMs,
    sent_at: outage?.outcome === 'deferred' ? null : startedMs + 200,
    stamp_at: outage ? null : startedMs + Math.round(rttMs / 2),
    returned_at: outage ? null : startedMs + rttMs,
    finished_at: startedMs + rttMs,
    outcome: outage?.outcome ?? 'ok',
    rtt_ms: outage ? null : rttMs,
    stages: [],
    clock_offset_ms: 0,
    boot_id: 'sample',
    started_uptime_ms: 0,
    finished_uptime_ms: rttMs,
    detail: outage?.detail ?? server,
  }
}

async function insertOutage(sql: Sql, monitor: Monitor, probes: Probe[], outage: Outage, sinceMs: number) {
  const { code, cause, outcome } = outage
  const { customer_id } = monitor
  const id = uuidv7({ ...runtime, wallMs: () => sinceMs })
  const openedMs = sinceMs + 3 * minuteMs
  const endMs = sinceMs + outage.lastsMs
  const votes = probes.map(
    ({ id, region }) =>
      ({ probe_id: id, region, vote: 'fail', reason: 'failed', outcome, test_id: null }) as const,
  )
  await insertIncidents(sql, [
    {
      id,
      customer_id,
      monitor_id: monitor.id,
      code,
      kind: 'down',
      since_at: sinceMs,
      last_good_at: sinceMs - 5 * minuteMs,
      opened_at: openedMs,
      flapping: false,
      cause,
      vantages: votes,
      end: { resolved_at: endMs, last_fail_at: endMs - 5 * minuteMs, first_pass_at: endMs },
    },
  ])
  const ofIncident = { customer_id, incident_id: id }
  await insertIncidentEvents(sql, [
    {
      ...ofIncident,
      id: uuidv7(runtime),
      at_ms: openedMs,
      type: 'opened',
      detail: { kind: 'down', code, cause, votes },
    },
    { ...ofIncident, id: uuidv7(runtime), at_ms: endMs, type: 'resolved', detail: {} },
  ])
}
