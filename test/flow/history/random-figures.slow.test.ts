/**
 * Draws outages, lost probes, closings, edits and corrections. Everything that states uptime must agree, and
 * before corrections the truth must lie within the stated range.
 * `FIGURES_SEEDS=100` runs more histories.
 */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { uptimeIn } from '../../../coordinator/core/history/gaps.ts'
import { readPasts } from '../../../coordinator/store/history/past.ts'
import { Random } from '../../sim/random.ts'
import { type Host, startHost, startMs } from '../../support/clocked/host.ts'
import { beginRecord } from '../../support/clocked/record.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { byLevel } from '../../support/thorough.ts'

let host: Host
beforeAll(async () => {
  host = await startHost()
})
afterAll(() => host?.stop())

type Record = Awaited<ReturnType<typeof beginRecord>>
/** In minutes: the server was down after `from`, up to and including `to`. */
type Outage = { from: number; to: number }

async function play({ story, server, id, close }: Record, random: Random, log: string[]): Promise<Outage[]> {
  const outages: Outage[] = []
  const meddle = async () => {
    const probe = story.probes[random.whole(0, story.probes.length - 1)]
    const choice = random.whole(0, 19)
    if (probe === undefined || choice > 5) return
    if (choice <= 1) probe.isOnline = !probe.isOnline
    if (choice === 2) probe.trouble = probe.trouble === null ? 'fails' : null
    if (choice === 3 || choice === 4) await close()
    const edit = { name: `Mail ${story.minute}`, period_s: 60 * random.whole(1, 5) }
    if (choice === 5) await story.ask('PATCH', `monitors/${id}`, edit)
    log.push(`${story.minute}: choice ${choice} for ${probe.region}`)
  }
  const pass = async (minutes: number) => {
    for (let passed = 0; passed < minutes; passed++) {
      await meddle()
      await story.step(1)
    }
  }
  for (let count = 0; count < 3; count++) {
    const from = story.minute
    server.isUp = false
    await pass(random.whole(0, 2) === 0 ? random.whole(1, 2) : random.whole(3, 18))
    server.isUp = true
    outages.push({ from, to: story.minute })
    await pass(random.whole(4, 10))
    for (const probe of story.probes) Object.assign(probe, { isOnline: true, trouble: null })
    await story.pass(6)
  }
  return outages
}

const sum = (rows: Json[], field: string) => rows.reduce((total, row) => total + Number(row[field]), 0)

async function expectAgreement({ read }: Record): Promise<void> {
  const { report, monitorsCsv, incidentsCsv, billing, uptime, status } = await read()
  const [shown] = status.monitors
  const { down_s, observed_s, outages } = report
  const downtimes = [uptime.down_max_s, sum(monitorsCsv, 'down_s'), sum(incidentsCsv, 'down_s')]
  for (const other of [...downtimes, Number(billing.merged_down_s), sum(shown.days, 'down_s')])
    expect(other).toBeCloseTo(down_s, 3)
  for (const other of [uptime.observed_s, Number(billing.observed_s), shown.observed_s])
    expect(other).toBeCloseTo(observed_s, 3)
  expect([uptime.availability_min, shown.uptime]).toEqual([report.uptime, report.uptime])
  const counts = [
    uptime.outages,
    report.incidents.length,
    Number(billing.merged_outages),
    status.incidents.length,
  ]
  expect(counts).toEqual(counts.map(() => outages))
  const reasons = ['pending_s', 'maintenance_s', 'paused_s', 'unobserved_s', 'unconfirmed_s']
  expect(reasons.reduce((total, field) => total + Number(billing[field]), observed_s)).toBeCloseTo(
    (host.now.wallMs - startMs) / 1000,
  )
}

/** Minute by minute, because errors could cancel out in a sum. */
async function expectTruth({ story, id }: Record, outages: Outage[]): Promise<void> {
  const [{ customer_id }] = await story.admin<Json>`select customer_id from monitors`
  const at = (minute: number) => startMs + minute * minuteMs
  const pasts = await readPasts(story.admin, [{ customer_id, id }], {
    start_ms: startMs,
    end_ms: host.now.wallMs,
  })
  const past = pasts.get(id)
  if (past === undefined) throw new Error('the monitor is gone')
  // The test of a probe that fails everything has met nothing.
  const failed = await story.admin<Json[]>`
    select started_at from results r where outcome <> 'ok' and exists (
      select from control_trips c where c.probe_id = r.probe_id and c.started_at = r.finished_at and c.outcome = 'ok')`
  const isMet = ({ from, to }: Outage) => failed.some(({ started_at: ms }) => ms >= at(from) && ms <= at(to))
  const wrong: string[] = []
  for (let minute = 0; minute < story.minute; minute++) {
    const found = uptimeIn({ start_ms: at(minute), end_ms: at(minute + 1) }, past)
    const outage = outages.find(({ from, to }) => minute >= from && minute < to)
    if (outage === undefined && found.down_min_ms > 0) wrong.push(`${minute} is certainly down`)
    if (outage !== undefined && isMet(outage) && found.down_max_ms < found.observed_ms)
      wrong.push(`${minute} is up`)
  }
  expect(wrong).toEqual([])
  expect(uptimeIn({ start_ms: startMs, end_ms: host.now.wallMs }, past).outages).toBeLessThanOrEqual(
    outages.length,
  )
}

/** Undoing every correction must restore the report. */
async function correctSome(record: Record, random: Random): Promise<void> {
  const { story, id, read } = record
  const { report: before } = await read()
  const incidents: Json[] = (await story.ask('GET', 'incidents?open=false')).data
  const periods: Json[] = (await story.ask('GET', `monitors/${id}/failure-periods`)).data
  const subjects = [
    ...periods.map(({ from, to }) => ({ monitor_id: id, from, to })),
    ...incidents.map(({ id: incident_id }) => ({ incident_id })),
  ].filter(() => random.whole(0, 2) > 0)
  const made: Json[] = []
  for (const subject of subjects) {
    const counts_as = random.whole(0, 1) === 0 ? 'none' : 'outage'
    made.push(await story.ask('POST', 'corrections', { ...subject, counts_as, reason: 'The log says so' }))
    await expectAgreement(record)
  }
  expect((await read()).report.corrections).toHaveLength(made.length)
  for (const correction of made) await story.ask('DELETE', `corrections/${correction.id}`)
  expect((await read()).report).toEqual(before)
}

const length = Number(process.env.FIGURES_SEEDS ?? byLevel({ gate: 1, all: 4 }))
const seeds = Array.from({ length }, (_, index) => index + 1)

test.for(seeds)('history %i', { timeout: 120_000 }, async (seed, { onTestFailed }) => {
  const random = new Random(BigInt(seed)).stream('figures')
  const regions = ['eu', 'us', 'ap'].slice(0, 1 + (seed % 3))
  const record = await beginRecord(host, regions, { period_s: 60 * random.whole(1, 5) }, seed)
  const log: string[] = []
  const outages = await play(record, random, log)
  onTestFailed(() => console.error(JSON.stringify({ regions, outages, log })))
  await expectAgreement(record)
  await expectTruth(record, outages)
  await correctSome(record, random)
})
