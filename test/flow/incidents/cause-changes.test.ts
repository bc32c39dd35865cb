/** The failure changes while an incident is open. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { causeChangesLoggedMax } from '../../../coordinator/core/incidents/failure-change.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
beforeAll(async () => {
  own = await freshDatabase()
})
afterAll(() => own?.drop())

type Failure = Pick<ResultSpec, 'outcome' | 'detail'>
const lost: Failure = { outcome: 'timeout', detail: {} }
const full: Failure = { outcome: 'refused', detail: { server_words: '552 5.3.1 Disk full', stage: 'data' } }

async function outage() {
  const monitor = await WatchedMonitor.create(own, { regions: ['eu', 'us'] })
  await monitor.goDown()
  let laterS = 60
  /** Returns the number of evaluations that the results cause. */
  async function fail(how: Failure, regions = ['eu', 'us']): Promise<number> {
    laterS += 2
    const controls = [monitor.selfCheck(-laterS - 1)]
    for (const region of regions)
      await monitor.report(region, [{ ...how, agoS: -laterS, tookS: 0, cause: 'open' }], { controls })
    return await monitor.evaluate()
  }
  await fail(lost)
  const cause = async () => (await monitor.incidents())[0]?.cause
  return { monitor, fail, cause }
}

test('the incident follows once no location fails in the old way, and nobody is notified', async () => {
  const { monitor, fail, cause } = await outage()
  expect(await fail(lost)).toBe(0)
  await fail(full, ['eu'])
  expect(await cause()).toMatchObject({ outcome: 'timeout' })
  await fail(full, ['us'])
  expect(await cause()).toMatchObject({ text: 'incoming mail rejected: 552 5.3.1 Disk full' })
  expect(await fail(full)).toBe(0)
  expect(await monitor.events()).toEqual(['opened', 'paged', 'policy_exhausted', 'cause_changed'])
  expect(await monitor.pages()).toMatchObject([{ kind: 'down' }])
})

test('a failure that keeps changing fills the timeline only up to a limit, which it states', async () => {
  const { monitor, fail, cause } = await outage()
  for (let round = 0; round < causeChangesLoggedMax / 2; round++)
    for (const how of [full, lost]) await fail(how)
  await fail(full)
  const changes = await own.admin`
    select detail->'is_last' as is_last from incident_events
    where customer_id = ${monitor.customerId} and type = 'cause_changed' order by id`
  expect(changes.map(({ is_last }) => is_last)).toEqual([
    ...Array(causeChangesLoggedMax - 1).fill(null),
    true,
  ])
  expect(await cause()).toMatchObject({ outcome: 'refused' })
})
