/** Who is told of a time in which no coordinator ran. absence.slow.test.ts stops a whole one. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { isoTime } from '../../../common/durations.ts'
import { watchAbsences } from '../../../coordinator/flow/operations/absence.ts'
import { saveHeartbeat } from '../../../coordinator/store/fleet/probe-link.ts'
import { adoptRestores, logRestore } from '../../../coordinator/store/operations/restores.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { testSettings } from '../../support/coordinator/settings.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi({ settings: testSettings({ operatorPhone: '+61400000999' }) })
})
afterAll(() => api.stop())
beforeEach(async () => {
  await api.admin`delete from pages`
  await api.admin`delete from coordinators`
})

const start = () => watchAbsences({ ...api.context, coordinatorId: newId() }, () => 0)()
const lastRan = (ago: string) => api.admin`update presence set seen_at = now() - ${ago}::text::interval`
const told = async () =>
  (await api.admin`select text from pages where kind = 'absence'`).map(({ text }) => text)

test('neither the first start nor a reboot tells anybody', async () => {
  await start()
  await lastRan('1 minute')
  await start()
  expect(await told()).toEqual([])
})

test('of several coordinators that return together, one tells', async () => {
  await lastRan('10 minutes')
  await Promise.all([start(), start(), start()])
  expect(await told()).toEqual([expect.stringMatching(/^MAILSCOUT WAS DOWN for 10 min .* No monitor was/)])
})

test('there was no absence if a coordinator of the previous release ran', async () => {
  await lastRan('10 minutes')
  await saveHeartbeat(api.admin, newId())
  await start()
  expect(await told()).toEqual([])
})

test('a remote probe goes on testing, unless it was offline or its assignments have expired', async () => {
  await WatchedMonitor.create(api, { regions: ['eu'] })
  await api.admin`delete from coordinators`
  for (const ago of ['10 minutes', '4 days']) {
    await lastRan(ago)
    await start()
  }
  await api.admin`update probes set last_seen_at = now() - interval '1 day'`
  await lastRan('1 hour')
  await start()
  expect((await told()).toSorted()).toEqual([
    expect.stringMatching(/for 1 h .* 1 monitor went untested$/),
    expect.stringMatching(/for 10 min .* The probes went on testing. A past outage gets WAS DOWN$/),
    expect.stringMatching(/for 4 d .* 1 monitor went untested$/),
  ])
})

test('the age of a restored backup is no absence', async () => {
  await lastRan('30 days')
  await logRestore(api.admin, newId(), isoTime(Date.now()))
  await adoptRestores(api.database.system)
  await start()
  expect(await told()).toEqual([])
})
