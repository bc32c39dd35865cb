/** Attempts that were turned away are evidence of an outage, even if their test passes or still runs. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { isoTime } from '../../../common/durations.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { showIncident } from '../../../coordinator/api/incidents/incident-view.ts'
import { findIncident } from '../../../coordinator/store/incidents/incidents.ts'
import { voteText } from '../../../coordinator/web/text/quorum.ts'
import { clockTime } from '../../../coordinator/web/text/time.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

/** The server is stopped. `eu` and `us` confirm that with tests that began 400 and 370 s ago. */
async function stoppedServer(before: (monitor: WatchedMonitor) => Promise<unknown> = async () => {}) {
  const monitor = await WatchedMonitor.create(own)
  const ms = (agoS: number) => monitor.startMs - agoS * 1000
  await monitor.report('eu', [{ outcome: 'ok', agoS: 700, cause: 'open' }])
  await before(monitor)
  for (const [region, agoS] of [
    ['eu', 400],
    ['us', 370],
  ] as const) {
    const last_failed_attempt = { outcome: 'unreachable' as const, started_at: ms(agoS - 90) }
    const detail = { short_timeout_s: 180, last_failed_attempt }
    await monitor.report(region, [
      { outcome: 'unreachable', agoS, tookS: 180, cause: 'open', sent_at: null, detail },
    ])
  }
  await monitor.evaluate()
  const shown = async () => {
    const [{ id } = {}] = await monitor.incidents()
    return showIncident((await findIncident(monitor.sql, null, String(id))) ?? expect.fail('no incident'))
  }
  const saidOf = async (region: string) => {
    const quorum = (await shown()).quorum ?? expect.fail('no quorum')
    const vote = quorum.votes.find((one) => one.region === region) ?? expect.fail('no vote')
    return voteText(vote, quorum, 'roundtrip', true)
  }
  return { monitor, ms, shown, saidOf, at: (agoS: number) => isoTime(ms(agoS)) }
}

const failingInAp = (outcome: Outcome, agoS: number) => (monitor: WatchedMonitor) => {
  const note = { test_id: newId(), monitor_id: monitor.id, started_at: monitor.startMs - agoS * 1000 }
  return monitor.report('ap', [], { attempts: [{ ...note, failure: { outcome, detail: {} } }] })
}

test('a location saw the outage from its first failed attempt, not from the end of that test', async () => {
  const { at, saidOf } = await stoppedServer()
  expect(await saidOf('eu')).toContain(`Saw it first, at ${clockTime(at(400), true)}`)
  expect(await saidOf('us')).toContain(`Failing since ${clockTime(at(370), true)}`)
})

test('a test that is still being turned away saw it first, and bounds the start', async () => {
  const { at, shown, saidOf } = await stoppedServer(failingInAp('unreachable', 450))
  expect(await shown()).toMatchObject({ since_at: at(400), outage: { latest_start_at: at(450) } })
  expect(await saidOf('ap')).toContain(`Saw it first, at ${clockTime(at(450), true)}`)
  expect(await saidOf('eu')).not.toContain('first')
})

test('a test that is only greylisted meanwhile is no part of the outage', async () => {
  const { at, shown, saidOf } = await stoppedServer(failingInAp('deferred', 450))
  expect((await shown()).outage?.latest_start_at).toBe(at(400))
  expect(await saidOf('eu')).toContain('Saw it first')
})

test('a test that passes after the repair shows until when the outage lasted', async () => {
  const { monitor, ms, at, shown } = await stoppedServer()
  const last_failed_attempt = { outcome: 'unreachable' as const, started_at: ms(100) }
  await monitor.report('eu', [
    {
      outcome: 'slow',
      agoS: 310,
      tookS: 302,
      cause: 'open',
      sent_at: ms(10),
      detail: { last_failed_attempt },
    },
  ])
  await monitor.recover()
  expect((await shown()).outage).toMatchObject({ earliest_end_at: at(100), latest_end_at: at(10) })
})
