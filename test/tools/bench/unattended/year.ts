/**
 * `year`: the clocks of `serve`, its database, the probes and the responder jump by days at a time through 14
 * months, with tests and an outage at each stop. Then everything is switched off for three months.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { dayMs, isoTime } from '../../../../common/durations.ts'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import type { Result } from '../../../installations/system/lab/api.ts'
import { Database } from '../../../installations/system/lab/database.ts'
import { fakeClock, faketimePackage } from '../../../installations/system/lab/fake-clock.ts'
import type { Lab } from '../../../installations/system/lab/lab.ts'
import { until } from '../../../installations/system/lab/until.ts'
import { patienceMs } from '../../../support/patience.ts'
import { inLab } from '../in-lab.ts'
import { againstGoal, type Row } from '../report.ts'
import { sized } from '../size.ts'
import {
  awaitMessages,
  awaitStatus,
  type Customer,
  type Installation,
  keywordsOf,
  startInstallation,
} from './installation.ts'
import { findOverdue } from './overdue.ts'

const daysInAll = sized(426, 9)
/** In turn. Assignments are valid for 3 days, and a probe's certificate is renewed after 7 of its 14. */
const stepsDays = [2, 8, 13, 20]
const daysOff = 92
const timing = { period_s: 6, timeout_s: 5, slow_s: 4, retest_wait_s: 1, hard_confirm_s: 0, open_period_s: 3 }

type Scene = { lab: Lab; installation: Installation; database: Database; customer: Customer; nowMs(): number }

export const benchYear = (): Promise<Row[] | string> => inLab([faketimePackage], measure)

async function measure(lab: Lab): Promise<Row[]> {
  const clock = fakeClock(join(lab.directory, 'clock'))
  let day = 0
  const advance = (days: number) => {
    day += days
    clock.advance((days * dayMs) / 1000)
  }
  const scene = await setUp(lab, clock.environment, () => Date.now() + day * dayMs)
  const { installation, database } = scene
  const sessionWorks = await signIn(installation)
  const waitsS = [await makeStop(scene)]
  while (day < daysInAll) {
    advance(stepsDays[waitsS.length % stepsDays.length] ?? 1)
    waitsS.push(await makeStop(scene))
    console.error(`  day ${day}: testing again after ${waitsS.at(-1)?.toFixed(0)} s`)
  }

  const programs = [...installation.probes, installation.served]
  await Promise.all(programs.map((program) => program.stop()))
  advance(daysOff)
  for (const program of programs) program.start()
  const afterOffS = await makeStop(scene)

  assert.equal(await sessionWorks(), false, 'the session of the first day has ended')
  const count = async (rows: string) =>
    Number(await database.query(`select count(*) from ${rows}`, 'mailscout'))
  const stops = waitsS.length + 1
  assert.equal(await count('incidents'), stops)
  assert.ok((await count("rollups where period = 'day'")) >= stops - 1, 'daily roll-ups are kept')
  const lostEvidence = `incidents, jsonb_array_elements(vantages) vote
    where vote->>'test_id' is not null and not exists (select from results where id = (vote->>'test_id')::uuid)`
  assert.equal(await count(lostEvidence), 0, 'the results behind an incident are kept')
  console.error('year:', { days: day, stops, toOperator: installation.toOperator() })
  return [
    againstGoal('year', Math.max(...waitsS), 60, 's', 'until all probes pass again, at the slowest stop'),
    againstGoal('year-after-switched-off', afterOffS, 60, 's', 'from the start until all probes pass'),
  ]
}

async function setUp(lab: Lab, environment: Record<string, string>, nowMs: () => number): Promise<Scene> {
  let database: Database | undefined
  const installation = await startInstallation(lab, {
    everywhere: environment,
    // The embedded PostgreSQL gets none of our environment, so it would keep the real time.
    async serve(host) {
      database = new Database(lab.programs, host, join(lab.directory, 'year-postgres'), environment)
      await database.start()
      await database.prepare()
      return { DATABASE_URL: database.url }
    },
  })
  assert.ok(database)
  const server = lab.customer
  const address = server.addUser('scout')
  const config = { ...installation.responderConfig, addresses: [address], state_dir: server.home('scout') }
  const file = server.writeFor('scout', 'responder.json', JSON.stringify(config), 0o644)
  const bundle = lab.share(await buildResponder(join(lab.directory, 'mailscout-responder.cjs')))
  const variables = Object.entries({ ...environment, MAILSCOUT_RESPONDER_CONFIG: file }).map((pair) =>
    pair.join('='),
  )
  server.setForward('scout', `"|env ${variables.join(' ')} ${lab.userNode} ${bundle}"`)
  const monitor = { name: 'Mail', kind: 'roundtrip', target: { address }, ...timing }
  return { lab, installation, database, customer: await installation.addCustomer([monitor]), nowMs }
}

/** Returns a way to ask whether the session is still valid. */
async function signIn({ client, key }: Installation): Promise<() => Promise<boolean>> {
  const { headers } = await client.call('/session', { method: 'POST', body: { key, keep: true } })
  const cookie = [headers['set-cookie']].flat().join('; ').replace(/;.*/, '')
  const works = async () => (await client.call('/v1/me', { headers: { cookie } })).status === 200
  assert.ok(await works())
  return works
}

/** Passes from every probe, an outage, and the tidying up. Returns how long the passes took, in seconds. */
async function makeStop({ lab, installation, database, customer, nowMs }: Scene): Promise<number> {
  const { api } = installation
  const id = customer.monitors[0]?.id ?? ''
  const sinceMs = nowMs()
  const patiently = { withinMs: 2 * patienceMs, everyMs: 500 }
  const allPass = async () => {
    const results = await api.list<Result>(`/v1/monitors/${id}/results?limit=20`)
    const passes = results.filter(
      ({ outcome, started_at }) => outcome === 'ok' && Date.parse(started_at) > sinceMs,
    )
    return new Set(passes.map(({ probe_id }) => probe_id)).size === 3
  }
  await until(`three probes to pass on ${isoTime(sinceMs)}`, allPass, patiently)
  const waitS = (nowMs() - sinceMs) / 1000
  await awaitStatus(api, id, 'up')

  const earlier = customer.sms().length
  lab.customer.refuse('550 5.1.1 No such user', 'scout')
  await awaitMessages(customer, earlier + 1)
  lab.customer.accept('scout')
  await awaitMessages(customer, earlier + 2)
  assert.match(keywordsOf(customer.sms()).join(' '), /^(DOWN UP ?)+$/)

  const isTidy = async () => {
    assert.deepEqual(await findOverdue(installation, database, nowMs()), [])
    return true
  }
  await until('the tidying up', isTidy, patiently)
  return waitS
}
