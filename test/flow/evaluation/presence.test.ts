/** Presence: since when a coordinator can receive results, and when a probe was last seen. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { lockMonitor } from '../../../coordinator/store/evaluation/evaluation.ts'
import { saveHeartbeat, touchSessions } from '../../../coordinator/store/fleet/probe-link.ts'
import { freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { loadEvidenceOf } from '../../support/evaluation/load-evidence.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let own: TestDatabase
let monitor: WatchedMonitor
beforeAll(async () => {
  own = await freshDatabase()
  monitor = await WatchedMonitor.create(own)
})
afterAll(() => own?.drop())

const evidence = () =>
  own.database.system.begin(async (sql) => {
    const claimed = await lockMonitor(sql, monitor.customerId, monitor.id)
    if (claimed === null) throw new Error('no monitor')
    return await loadEvidenceOf(sql, claimed)
  })
const observedForMs = async () => Date.now() - (await evidence()).observing_since_ms

describe('the observation period', () => {
  const sinceDay = async (seenAgoS: number) => {
    await own.admin`delete from coordinators`
    await own.admin`
      insert into coordinators
      values (${monitor.context.coordinatorId}, now() - interval '1 day',
        now() - ${seenAgoS} * interval '1 second')`
  }

  test('begins at the start of the oldest coordinator with an uninterrupted heartbeat', async () => {
    await sinceDay(1)
    await saveHeartbeat(own.database.system, monitor.context.coordinatorId)
    await saveHeartbeat(own.database.system, newId())
    expect(await observedForMs()).toBeGreaterThan(86_000_000)
  })

  test('restarts after a heartbeat gap, even if the coordinator kept running without its database', async () => {
    await sinceDay(60)
    await saveHeartbeat(own.database.system, monitor.context.coordinatorId)
    expect(await observedForMs()).toBeLessThan(10_000)
  })

  test('has only just begun if there is no recent heartbeat', async () => {
    await sinceDay(60)
    expect(await observedForMs()).toBeLessThan(10_000)
  })
})

describe('a probe', () => {
  const touch = async (id: string, silent_ms: number) =>
    (await touchSessions(own.database.system, [{ probe_id: monitor.probe('eu').id, id, silent_ms }])).has(id)

  const session = newId()
  const lost = async () => (await evidence()).locations.find(({ region }) => region === 'eu')?.lost
  const heard = (agoS: number) =>
    own.admin`update probes
      set session_id = ${session}, last_seen_at = now() - ${agoS} * interval '1 second'
      where id = ${monitor.probe('eu').id}`

  test('is offline a minute after it was last seen, even if its link still looks open', async () => {
    await heard(90)
    expect(await touch(session, 70_000)).toBe(true)
    expect(await lost()).toBe(true)
    await touch(session, 1_000)
    expect(await lost()).toBe(false)
    await touch(session, 70_000)
    expect(await lost()).toBe(false)
  })

  test('is not affected by a superseded session', async () => {
    await heard(90)
    expect(await touch(newId(), 0)).toBe(false)
    expect(await lost()).toBe(true)
  })
})
