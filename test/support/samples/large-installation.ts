/**
 * The database of a large installation: many customers and mostly healthy monitors, with the oldest down for
 * five days. For benchmarks, and for inspecting the dashboard manually.
 */
import { dayMs, hourMs, minuteMs } from '../../../common/durations.ts'
import { systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { newIncident } from '../../../coordinator/core/evaluation/confirmation.ts'
import { initialMonitorState } from '../../../coordinator/core/evaluation/evaluate.ts'
import type { VoteView } from '../../../coordinator/core/evaluation/evidence.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { insertResults } from '../../../coordinator/store/history/insert-results.ts'
import { recordHealthEvidence } from '../../../coordinator/store/ingest/ingest.ts'
import { insertMaintenanceWindow } from '../../../coordinator/store/monitors/maintenance.ts'
import { passedTest } from '../../tools/bench/passed-test.ts'
import { startUptimeOf } from '../evaluation/uptime.ts'
import { addProbe } from './records.ts'
import { cause as lostMail } from './stored-monitor.ts'

export type Size = { monitors: number; customers: number; resultsPerLocation: number; pastIncidents: number }

const regions = ['ap', 'eu', 'us']
const periodS = 1200

/** `place` is a monitor's position by age: 1 is the oldest. */
const idOf = (sql: Sql, kind: string, place: unknown) =>
  sql`('0193' || ${kind} || lpad(to_hex(${place as number}::int), 7, '0') || '70008000000000000000')::uuid`

/** Requires an empty, migrated database with its service levels. */
export async function addLargeInstallation(sql: Sql, size: Size): Promise<void> {
  const nowMs = systemRuntime.wallMs()
  const probes = []
  for (const region of regions) probes.push(await addProbe(sql, region))
  await addCustomers(sql, size)
  await addMonitors(sql, size, nowMs)
  await addResults(sql, size, probes, nowMs)
  await addPast(sql, size)
  await addTroubles(sql, size, probes, nowMs)
}

export async function addCustomers(sql: Sql, { customers }: Size): Promise<void> {
  await sql`
    insert into customers (id, name, service_level_id)
    select ${idOf(sql, 'c', sql`n`)}, 'Customer ' || n, (select id from service_levels
      where name = 'standard')
    from generate_series(1, ${customers}::int) as n`
  await sql`
    insert into escalation_policies (customer_id, id, name, steps)
    select id, id, 'Night', '[]' from customers`
}

const customerOf = (sql: Sql, { customers }: Size, place: unknown) =>
  idOf(sql, 'c', sql`1 + (${place as number}::int - 1) % ${customers}::int`)

export async function addMonitors(sql: Sql, size: Size, nowMs: number): Promise<void> {
  const state = { ...initialMonitorState(nowMs), watched: true, decision: 'up', reason: 'all_well' }
  const places = sql`generate_series(1, ${size.monitors}::int) as n`
  await sql`
    insert into monitors (customer_id, id, name, kind, target, period_s, timeout_s, slow_s, retest_wait_s,
      hard_confirm_s, open_period_s, vantages, quorum, mode, accept_echo, escalation_policy_id, epoch_at,
      assign_at, created_at)
    select ${customerOf(sql, size, sql`n`)}, ${idOf(sql, 'a', sql`n`)}, 'Mail system ' || n,
      'roundtrip', jsonb_build_object('address', 'scout@mail' || n || '.example'), ${periodS}, 600, 120, 30,
        180, 300, 3, 2, 'seed', false,
      ${customerOf(sql, size, sql`n`)}, now() - random() * ${periodS} * interval '1 second', null,
      now() - interval '200 days' + n * interval '1 second'
    from ${places}`
  await sql`
    insert into monitor_states (customer_id, monitor_id, state, decision, decision_reason, decision_since,
      watched_since, quiet)
    select customer_id, id, ${sql.json(state as never)}, 'up', 'all_well', created_at + interval '1 hour',
      created_at, true from monitors
    on conflict do nothing`
}

async function addResults(
  sql: Sql,
  size: Size,
  probes: readonly { id: string; region: string }[],
  nowMs: number,
): Promise<void> {
  const monitors = await sql<{ customer_id: string; id: string }[]>`select customer_id, id from monitors`
  for (const [place, { id, region }] of probes.entries()) {
    await sql`
      insert into assignments (customer_id, id, monitor_id, probe_id, generation, phase_ms, first_slot,
        epoch_ms, plan)
      select customer_id, gen_random_uuid(), id, ${id}, 1, ${place * 400_000}, 0, ${nowMs},
        jsonb_build_object('period_s', period_s, 'target', target)
      from monitors`
    for (let age = size.resultsPerLocation - 1; age >= 0; age--) {
      const results = monitors.map(({ customer_id, id: monitorId }) => {
        const startedMs = nowMs - 1000 - Math.round((age * periodS + place * 400 * Math.random()) * 1000)
        return {
          ...passedTest(monitorId, 0, startedMs),
          id: uuidv7({ ...systemRuntime, wallMs: () => startedMs }),
          customer_id,
          rtt_ms: Math.round(700 + Math.random() * 600),
        }
      })
      await insertResults(sql, { id, region }, results)
    }
    const proof = {
      started_at: nowMs,
      returned_at: nowMs,
      control: true,
      reached: null,
      ...startUptimeOf(nowMs),
    }
    await recordHealthEvidence(sql, id, [{ domain: 'reference.example', ...proof }])
  }
  // The roll-ups represent results that arrived on time.
  await sql`delete from stale_rollups`
}

/** Adds old outages. */
async function addPast(sql: Sql, size: Size): Promise<void> {
  await sql`
    insert into incidents (customer_id, id, monitor_id, code, kind, since_at, opened_at, resolved_at, cause,
      vantages)
    select ${customerOf(sql, size, sql`place`)}, ${idOf(sql, 'b', sql`n`)}, ${idOf(sql, 'a', sql`place`)},
      'P' || n, 'down', at, at + interval '10 minutes', at + interval '1 hour',
      ${sql.json(lostMail)}, '[]'
    from generate_series(1, ${size.pastIncidents}::int) as n
    cross join lateral (select 1 + (n * 7) % ${size.monitors}::int as place,
      now() - interval '180 days' + n * interval '5 minutes' as at) as t`
}

type Trouble = {
  place: number
  decision: string
  sinceMs: number
  code?: string
  unproven?: boolean
  flapping?: boolean
}

async function addTroubles(
  sql: Sql,
  size: Size,
  probes: readonly { id: string; region: string }[],
  nowMs: number,
): Promise<void> {
  const middle = Math.floor(size.monitors / 2)
  const troubles: Trouble[] = [
    { place: 1, decision: 'down', sinceMs: 5 * dayMs, code: 'DAY5' },
    { place: middle, decision: 'down', sinceMs: 12 * minuteMs, code: 'K7QX' },
    { place: middle + 1, decision: 'unconfirmed', sinceMs: 2 * hourMs, code: 'W2W2', unproven: true },
    { place: middle + 2, decision: 'down', sinceMs: 70 * minuteMs, code: 'FLAP', flapping: true },
    { place: middle + 3, decision: 'down', sinceMs: 30 * minuteMs, code: 'HELD' },
    { place: middle + 4, decision: 'suspected', sinceMs: 2 * minuteMs },
    { place: middle + 5, decision: 'partial', sinceMs: 50 * minuteMs },
    { place: middle + 6, decision: 'slow', sinceMs: 90 * minuteMs },
    { place: size.monitors, decision: 'pending', sinceMs: 3 * minuteMs },
  ]
  for (const trouble of troubles) await addTrouble(sql, trouble, probes, nowMs)
  const [held] = await sql<{ id: string; customer_id: string }[]>`
    select id, customer_id from monitors where id = ${idOf(sql, 'a', middle + 3)}`
  if (held === undefined) return
  const schedule = { kind: 'once', starts_ms: nowMs - hourMs, ends_ms: nowMs + 12 * hourMs } as const
  const window = { id: uuidv7(systemRuntime), name: 'Server move', monitor_ids: [held.id], schedule }
  await insertMaintenanceWindow(sql, { ...window, customer_id: held.customer_id })
}

async function addTrouble(
  sql: Sql,
  { place, decision, sinceMs, code, unproven = false, flapping = false }: Trouble,
  probes: readonly { id: string; region: string }[],
  nowMs: number,
): Promise<void> {
  const [monitor] = await sql<{ customer_id: string; monitor_id: string }[]>`
    select customer_id, id as monitor_id from monitors where id = ${idOf(sql, 'a', place)}`
  if (monitor === undefined) return
  const since_at = nowMs - sinceMs
  const kind = decision === 'unconfirmed' ? 'unconfirmed' : 'down'
  const incident =
    code === undefined ? null : ({ ...monitor, id: uuidv7(systemRuntime), code, kind, since_at } as const)
  if (incident !== null) {
    const said = unproven ? { vote: 'abstain', reason: 'probe_unproven' } : { vote: 'fail', reason: 'failed' }
    const vote = { ...said, outcome: 'timeout', test_id: null } as Omit<VoteView, 'probe_id' | 'region'>
    const vantages: VoteView[] = probes.map(({ id, region }) => ({ probe_id: id, region, ...vote }))
    const text = `${unproven ? 'probe not verified: ' : ''}mail accepted, not back in 10 min`
    const facts = { ...lostMail.facts, ...(unproven && { doubt: 'not_verified' }) }
    const cause = { ...lostMail, place: unproven ? 'our_side' : 'accepted_then_lost', text, facts }
    const times = { last_good_at: since_at - 5 * minuteMs, opened_at: since_at + 11 * minuteMs }
    const down_at = kind === 'down' ? times.opened_at : null
    const votes = { cause: sql.json(cause), vantages: sql.json(vantages) }
    // Not through the store, because the database may be that of a release.
    await sql`insert into incidents ${sql({ ...incident, ...times, ...votes, down_at, flapping })}`
    await storeInFull(sql, monitor.monitor_id)
    await sql`
      update full_results set outcome = 'timeout', returned_at = null, rtt_ms = null,
        finished_at = least(now(), started_at + interval '10 minutes'),
        boot_id = ${unproven ? null : 'boot'}
      where customer_id = ${monitor.customer_id} and monitor_id = ${monitor.monitor_id}
        and started_at >= ${since_at}`
  }
  const open = incident === null ? null : newIncident(kind, since_at, since_at + 11 * minuteMs)
  const state = {
    ...initialMonitorState(since_at),
    watched: decision !== 'pending',
    decision,
    incident: open,
  }
  await sql`
    update monitor_states set state = ${sql.json(state as never)}, decision = ${decision},
      decision_since = ${since_at}, incident_id = ${incident?.id ?? null},
      decision_reason = ${reasons[decision] ?? 'all_well'}
    where customer_id = ${monitor.customer_id} and monitor_id = ${monitor.monitor_id}`
}

/** The compact form cannot store failures. */
async function storeInFull(sql: Sql, monitorId: string): Promise<void> {
  await sql`
    with moved as (
      insert into full_results select * from results where monitor_id = ${monitorId} on conflict do nothing
      returning id)
    delete from compact_results where id in (select id from moved)`
}

const reasons: Record<string, string> = {
  down: 'quorum_fails',
  unconfirmed: 'votes_stayed_out',
  suspected: 'test_failed',
  partial: 'some_vantages_pass',
  slow: 'mail_is_slow',
  pending: 'no_return_yet',
}

/** Adds monitors with default timings, for the same customer and mail server as the existing one. */
export async function addNewMonitors(sql: Sql, count: number): Promise<void> {
  const state = initialMonitorState(systemRuntime.wallMs())
  await sql`
    with made as (
      insert into monitors (customer_id, id, name, kind, target, period_s, timeout_s, slow_s, retest_wait_s,
        hard_confirm_s, open_period_s, vantages, quorum, mode, accept_echo, epoch_at)
      select customer_id, gen_random_uuid(), 'Mail ' || n, kind,
        target || jsonb_build_object('address', n || (target->>'address')), ${periodS}, 600, 120, 30, 180, 300,
        3, 2, 'seed', false, now() - random() * ${periodS} * interval '1 second'
      from (select * from monitors limit 1) as first, generate_series(1, ${count}::int) as n
      returning customer_id, id)
    insert into monitor_states (customer_id, monitor_id, state, decision, decision_reason, decision_since)
    select customer_id, id, ${sql.json(state as never)}, ${state.decision}, ${state.reason}, now() from made`
}

/** Adds each customer's configuration, and its audit log entries. */
export async function addSetUp(sql: Sql): Promise<void> {
  await sql`insert into contacts (customer_id, id, name) select id, id, 'Night shift' from customers`
  await sql`
    insert into contact_methods select id, id, id, 'sms', '+614' || 12000000 + row_number() over ()
    from customers`
  await sql`
    update escalation_policies
    set steps = jsonb_build_array(jsonb_build_object('after_s', 0, 'contact_ids', array[id]))`
  await sql`insert into mail_systems (customer_id, id, name) select id, id, 'Head office' from customers`
  await sql`
    update monitors set mail_system_id = customer_id
    where id in (select id from monitors order by id limit (select 3 * count(*) from customers))`
  // As the first check of each domain leaves it. One in ten has no DMARC.
  await sql`
    insert into domains (customer_id, id, name, due_at, checked_at, summary)
    select customer_id, id, split_part(target->>'address', '@', 2), now() + interval '1 hour', now(),
      jsonb_build_object('mx', 'good', 'spf', 'good', 'dkim', 'good', 'dnssec', 'advice', 'mta_sts', 'advice',
        'dmarc', case when name like '%0' then 'advice' else 'good' end)
    from monitors`
  await sql`
    insert into domain_monitors (customer_id, monitor_id, domain_id, summary)
    select customer_id, id, id,
      '{"message_spf":"good","message_dkim":"good","message_dmarc":"good","reverse_dns":"good","tls":"good"}'
    from monitors`
  await sql`insert into api_keys (id, customer_id, scope, secret_hash) select id, id, 'read', '' from customers`
  await sql`
    insert into audit_log (id, customer_id, actor, action, object, detail)
    select id, customer_id, 'Onboarding', 'monitor.create', 'monitor ' || id, to_jsonb(m) from monitors m`
}
