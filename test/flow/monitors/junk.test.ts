/**
 * A reply arrives in the spam folder. The test passes and nobody is alerted, but a warning stays until a
 * reply reaches the inbox.
 */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { noteJunkReturns } from '../../../coordinator/flow/monitors/junk-returns.ts'
import { tidyUp } from '../../../coordinator/store/db/housekeeping.ts'
import { leaveTarget } from '../../../coordinator/store/monitors/targets.ts'
import { readBacklog } from '../../../coordinator/store/operations/backlog.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { recordingLogger } from '../../support/probe/probe-parts.ts'
import { type ResultSpec, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
let monitor: WatchedMonitor
beforeAll(async () => {
  api = await startTestApi()
})
beforeEach(async () => {
  monitor = await WatchedMonitor.create(api)
})
afterAll(() => api?.stop())

const returned = (agoS: number, detail: ResultSpec['detail'] = { via: 'imap' }): ResultSpec => ({
  outcome: 'ok',
  agoS,
  cause: 'open',
  detail,
})
const asJunk = (agoS: number) => returned(agoS, { via: 'imap', filed_as_junk: true })
async function notices() {
  await monitor.reviewWarnings()
  return (await api.operator('GET', `/v1/monitors/${monitor.id}`)).body.notices
}
const sinceS = (agoS: number) => ({ since: new Date(monitor.startMs - agoS * 1000).toISOString() })
const counted = async () =>
  (await readBacklog(api.database.system)).junk.find(({ probe }) => probe.endsWith(monitor.id.slice(-6)))

test('a reply in the spam folder is a pass, with a warning that says what to do', async () => {
  await monitor.report('eu', [asJunk(300)])
  await monitor.report('us', [returned(200)])
  await monitor.evaluate()
  expect(await notices()).toEqual([
    {
      kind: 'filed_as_junk',
      urgency: 'normal',
      probe_id: monitor.probe('eu').id,
      region: 'eu',
      ...sinceS(300),
      text:
        'replies reach rt@eu.probe.example, but land in the spam folder. Other recipients may also treat your ' +
        'mail as spam: check SPF, DKIM and DMARC for the sender, and whether the server is on a blocklist',
    },
  ])
  expect(await monitor.state()).toMatchObject({ decision: 'up', quiet: true })
  expect([await monitor.incidents(), await monitor.pages()]).toEqual([[], []])
  expect(await counted()).toEqual({ probe: `eu ${monitor.id.slice(-6)}`, count: 1 })
})

test("the warning dates from the first such reply, and stays until one reaches the same probe's inbox", async () => {
  await monitor.report('eu', [asJunk(300), asJunk(200)])
  await monitor.report('eu', [{ outcome: 'timeout', agoS: 190, tookS: 1, cause: 'open' }, asJunk(180)])
  await monitor.report('us', [returned(170)])
  expect(await notices()).toMatchObject([{ region: 'eu', ...sinceS(300) }])
  await monitor.report('eu', [returned(160)])
  expect(await notices()).toEqual([])
  expect(await counted()).toBeUndefined()
})

test('repeated or delayed reports change nothing', async () => {
  const junk = monitor.result(asJunk(300))
  const well = monitor.result(returned(200))
  for (const result of [junk, well, junk]) await monitor.report('eu', [result])
  expect(await notices()).toEqual([])
  await monitor.report('eu', [asJunk(100)])
  await monitor.report('eu', [well])
  expect(await notices()).toMatchObject([sinceS(100)])
})

test('its start and its end are each logged once', async () => {
  const { logger, lines } = recordingLogger()
  const context = { database: api.database, logger }
  for (const told of [asJunk(300), asJunk(200), returned(100), returned(50)])
    await noteJunkReturns(context, monitor.probe('eu'), [
      { ...monitor.result(told), customer_id: monitor.customerId },
    ])
  expect(lines.map(({ msg }) => msg)).toEqual([
    'replies land in the spam folder',
    'replies no longer land in the spam folder',
  ])
})

test('the warning is cleared when the target changes, or the probe stops testing the monitor', async () => {
  await monitor.report('eu', [asJunk(300)])
  await leaveTarget(monitor.sql, { customer_id: monitor.customerId, monitor_id: monitor.id })
  expect(await notices()).toEqual([])
  await monitor.report('eu', [asJunk(200)])
  expect(await notices()).toHaveLength(1)
  await monitor.sql`update assignments set withdrawn_at = now() where monitor_id = ${monitor.id}`
  await monitor.reviewWarnings('forced')
  expect([await notices(), await counted()]).toEqual([[], undefined])
  expect(await tidyUp(monitor.sql)).toMatchObject({ junk_returns: 1 })
})
