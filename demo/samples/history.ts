/** A month of made-up results and outages. The coordinator rolls them up as if they had come late. */
import { dayMs, hourMs, minuteMs } from '../../common/durations.ts'
import { systemRuntime as runtime, uuidv7 } from '../../common/runtime.ts'
import type { Cause } from '../../coordinator/core/incidents/cause.ts'
import type { Sql } from '../../coordinator/store/db/connection.ts'
import type { AdmittedResult } from '../../coordinator/store/history/compact-form.ts'
import { insertResults } from '../../coordinator/store/history/insert-results.ts'
import { insertIncidentEvents, insertIncidents } from '../../coordinator/store/incidents/incident-log.ts'
import { demoDomains } from '../setup.ts'

export type Subject = { id: string; customer_id: string; kind: string; domain: string }
export type Probe = { id: string; region: string }

type Outage = { domain: string; code: string; agoMs: number; lastsMs: number; cause: Cause } & Pick<
  AdmittedResult,
  'outcome' | 'detail'
>

const historyMs = 30 * dayMs
/** Of each location. More results would only delay the first start. */
const intervalMs = hourMs

function sampleCause(outcome: Cause['outcome'], place: Cause['place'], sentence: string): Cause {
  const text = `sample data: ${sentence}`
  return { outcome, place, text, facts: { code: 'verbatim', reason: text } }
}

const fullDisk = '452 4.3.1 Insufficient system storage'
const outages: Outage[] = [
  {
    domain: demoDomains.cutOff,
    code: 'K7QX',
    agoMs: 2 * dayMs + 9 * hourMs,
    lastsMs: 50 * minuteMs,
    outcome: 'deferred',
    detail: { stage: 'rcpt', server_words: fullDisk },
    cause: sampleCause('deferred', 'deferred', `deferred: ${fullDisk}`),
  },
  ...[
    { domain: demoDomains.stuck, code: 'M4TR', agoMs: 12 * dayMs, lastsMs: 3 * hourMs },
    { domain: demoDomains.stuck, code: 'B9WE', agoMs: 23 * dayMs, lastsMs: 70 * minuteMs },
  ].map(
    (when): Outage => ({
      ...when,
      outcome: 'timeout',
      detail: {},
      cause: sampleCause('timeout', 'accepted_then_lost', 'mail accepted, not back in 10 min'),
    }),
  ),
]

/** It ends at `untilMs`, when the monitor was really created. */
export async function insertHistory(
  sql: Sql,
  monitor: Subject,
  probes: Probe[],
  untilMs: number,
): Promise<void> {
  const { id, customer_id } = monitor
  const fromMs = untilMs - historyMs
  const its = outages.filter(({ domain }) => domain === monitor.domain && monitor.kind === 'roundtrip')
  for (const [place, probe] of probes.entries()) {
    const offsetMs = Math.round((place * intervalMs) / probes.length)
    const results = Array.from({ length: historyMs / intervalMs }, (_, slot) => {
      const startedMs = fromMs + offsetMs + slot * intervalMs
      const ageMs = untilMs - startedMs
      const outage = its.find(({ agoMs, lastsMs }) => ageMs <= agoMs && ageMs > agoMs - lastsMs)
      return resultAt(monitor, startedMs, place, outage)
    })
    await insertResults(sql, probe, results)
  }
  for (const outage of its) await insertOutage(sql, monitor, probes, outage, untilMs - outage.agoMs)
  // Otherwise the time between two results would count as untested, by the present interval.
  await sql`insert into period_changes values (${customer_id}, ${id}, ${untilMs}, ${intervalMs / 1000})`
  await sql`update monitors set created_at = ${fromMs} where id = ${id}`
  await sql`update monitor_states set watched_since = ${fromMs} where monitor_id = ${id}`
}

function resultAt(monitor: Subject, startedMs: number, place: number, outage?: Outage): AdmittedResult {
  // Slower by day and from farther away, with some noise.
  const daytime = Math.sin((2 * Math.PI * startedMs) / dayMs)
  const isRoundTrip = monitor.kind === 'roundtrip'
  const rttMs = Math.round(
    (isRoundTrip ? 1 : 0.3) * (350 + 90 * place + 60 * daytime + 200 * Math.random() ** 4),
  )
  const server = { mx: `mail.${monitor.domain}`, server_words: '250 Ok (sample data)' }
  return {
    id: uuidv7({ ...runtime, wallMs: () => startedMs }),
    customer_id: monitor.customer_id,
    monitor_id: monitor.id,
    // Evaluation ignores results of an earlier generation than the target's.
    generation: 0,
    cause: 'slot',
    job_id: null,
    attempt: 1,
    first_test_id: null,
    slot: 0,
    slot_at: startedMs,
    started_at: startedMs,
    sent_at: outage?.outcome === 'deferred' ? null : startedMs + 50,
    stamp_at: outage || !isRoundTrip ? null : startedMs + Math.round(rttMs / 2),
    returned_at: outage ? null : startedMs + rttMs,
    finished_at: startedMs + rttMs,
    outcome: outage?.outcome ?? 'ok',
    rtt_ms: outage ? null : rttMs,
    stages: [],
    clock_offset_ms: 0,
    boot_id: 'sample',
    started_uptime_ms: 0,
    finished_uptime_ms: rttMs,
    detail: { ...server, ...outage?.detail },
  }
}

async function insertOutage(sql: Sql, monitor: Subject, probes: Probe[], outage: Outage, sinceMs: number) {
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
