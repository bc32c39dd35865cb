/**
 * The latest complete October of a customer in Berlin, stored as results and incidents. What its figures must
 * be is worked out here minute by minute, without any code of the product.
 */
import { insertIncidents } from '../../../coordinator/store/incidents/incident-log.ts'
import type { TestApi } from '../coordinator/api.ts'
import { rollUpNext } from '../coordinator/queues.ts'
import { addProbe, type RecordedMonitor } from './records.ts'
import { newId } from './watched-monitor.ts'

const today = new Date(Date.now() - 3 * 86_400_000)
const year = today.getUTCFullYear() - (today.getUTCMonth() < 10 ? 1 : 0)
export const month = `${year}-10`
const day = 1440
/** It begins in summer time, and has one hour more than 31 days. */
const minutesInMonth = 31 * day + 60
export const at = (minute: number): number => Date.UTC(year, 8, 30, 22, minute)
export const monthEndMs = at(minutesInMonth)

const sundays = Array.from({ length: 31 }, (_, n) => n).filter(
  (n) => new Date(Date.UTC(year, 9, n + 1)).getUTCDay() === 0,
)
/** At 03:00 on the last Sunday, the clocks go back to 02:00. */
const change = (sundays.at(-1) ?? 0) * day + 180
const monday = ((sundays[0] ?? 0) + 1) * day

type Minutes = [from: number, to: number]
/** Every Sunday at 04:00 local time, for half an hour. */
const weekly = sundays.map((n): Minutes => {
  const start = n * day + 240 + (n === sundays.at(-1) ? 60 : 0)
  return [start, start + 30]
})
const upgrade: Minutes = [monday + 1200, monday + 1320]
const pause: Minutes = [monday + 3 * day, monday + 3 * day + 720]
/** A gap without results, from one test to the next. */
const silence: Minutes = [monday + 9 * day, monday + 9 * day + 360]
/**
 * Each lasts from one passing test to the next. They cross the start of the month, the end of maintenance,
 * and the clock change.
 */
export const outages: Minutes[] = [
  [-40, 40],
  [upgrade[0] + 20, upgrade[1] + 40],
  [change - 60, change + 60],
]
const interval = 20
/** A test covers its interval and a tenth more. */
const covers = 22

const isIn = (minute: number, ...spans: Minutes[]) =>
  spans.some(([from, to]) => minute >= from && minute < to)
const isBetween = (minute: number, [from, to]: Minutes) => minute > from && minute < to

function stateAt(minute: number) {
  if (isIn(minute, pause)) return 'paused'
  if (isIn(minute, upgrade, ...weekly)) return 'maintenance'
  if (isIn(minute, [silence[0] + covers, silence[1]])) return 'unobserved'
  return isIn(minute, ...outages) ? 'down' : 'up'
}

const states = Array.from({ length: minutesInMonth }, (_, minute) => stateAt(minute))
const secondsOf = (state: string) => 60 * states.filter((one) => one === state).length
const observed_s = secondsOf('up') + secondsOf('down')
export const expected = {
  uptime: secondsOf('up') / observed_s,
  observed_s,
  down_s: secondsOf('down'),
  maintenance_s: secondsOf('maintenance'),
  paused_s: secondsOf('paused'),
  unobserved_s: secondsOf('unobserved'),
}

const tests = Array.from({ length: (minutesInMonth + 2 * day) / interval }, (_, n) => n * interval - day)
  .filter((minute) => !isIn(minute, pause) && !isBetween(minute, silence))
  .map((minute) => ({
    minute,
    rtt_ms: outages.some((outage) => isBetween(minute, outage))
      ? null
      : Math.round(2400 + 500 * Math.sin(minute / 5000) + 2500 * Math.abs(Math.sin(minute)) ** 12),
  }))
/** Null: the test failed. */
export const durations = tests
  .filter(({ minute }) => isIn(minute, [0, minutesInMonth]))
  .map((one) => one.rtt_ms)

export async function addKnownMonth(api: TestApi, name = 'Acme') {
  const customer = await api.customer(name)
  await api.operator('PATCH', `/v1/customers/${customer.id}`, { time_zone: 'Europe/Berlin' })
  const target = { address: 'scout@acme.example' }
  const settings = { name: 'Mail round trip', kind: 'roundtrip', target, period_s: interval * 60 }
  const monitor: RecordedMonitor = (await customer.ask('POST', '/v1/monitors', settings)).body
  const { admin } = api
  const { id, customer_id } = monitor
  await admin`update history set coverage_since = '2020-01-01'`
  await admin`update monitors set created_at = ${at(-day)} where id = ${id}`
  await admin`update monitor_states set watched_since = ${at(-day)} where monitor_id = ${id}`
  await admin`insert into pauses values (${customer_id}, ${id}, ${at(pause[0])}, ${at(pause[1])})`
  const every = { days: ['sun'], start_time: '04:00', duration_s: 1800, time_zone: 'Europe/Berlin' }
  const windows = {
    'Weekly updates': { kind: 'weekly', weekly: every },
    'Postfix upgrade': { kind: 'once', starts_ms: at(upgrade[0]), ends_ms: at(upgrade[1]) },
  }
  for (const [name, schedule] of Object.entries(windows))
    await admin`
      insert into maintenance_windows (customer_id, id, name, schedule, valid_from)
      values (${customer_id}, ${newId()}, ${name}, ${admin.json(schedule)}, ${at(-day)})`
  await addOutages(api, monitor)
  await addTests(api, monitor)
  return { ...customer, monitor }
}

async function addOutages({ admin }: TestApi, { id, customer_id }: RecordedMonitor): Promise<void> {
  for (const [from, to] of outages)
    await insertIncidents(admin, [
      {
        id: newId(),
        customer_id,
        monitor_id: id,
        code: 'PAST',
        kind: 'down',
        flapping: false,
        vantages: [],
        last_good_at: at(from),
        since_at: at(from + interval),
        opened_at: at(from + interval + 1),
        cause: {
          outcome: 'timeout',
          place: null,
          text: 'no connection to mx.acme.example',
          facts: { code: 'no_connection' },
        },
        end: { last_fail_at: at(to - interval), first_pass_at: at(to), resolved_at: at(to + 1) },
      },
    ])
  await admin`
    update incidents set acknowledged_at = opened_at + interval '4 minutes'
    where monitor_id = ${id} and since_at > ${at(change - 60)}`
}

async function addTests({ admin }: TestApi, { id, customer_id }: RecordedMonitor): Promise<void> {
  const probe = await addProbe(admin, 'eu', `probe of ${id}`)
  await admin`update history set rolled_up_until = ${at(-day)}`
  await admin`
    insert into full_results (customer_id, id, monitor_id, probe_id, region, generation, cause, attempt,
      slot_at, started_at, finished_at, outcome, rtt_ms, stages, detail)
    select ${customer_id}, gen_random_uuid(), ${id}, ${probe.id}, 'eu', 1, 'slot', 1, at, at, at,
      case when rtt_ms is null then 'timeout' else 'ok' end, rtt_ms, '[]', '{}'
    from jsonb_to_recordset(${admin.json(tests)}) as t (minute int, rtt_ms int),
      lateral (select ${at(0)}::timestamptz + minute * interval '1 minute' as at) times`
}

/** Rolls up as for delayed results, which takes one step per day instead of one per hour since then. */
export async function rollUp({ admin, database }: TestApi): Promise<void> {
  await admin`insert into stale_rollups select distinct customer_id, monitor_id, date_trunc('day', started_at)
    from results`
  await admin`update history set rolled_up_until = date_trunc('hour', now()) - interval '1 hour'`
  while (await rollUpNext({ database })) {}
}
