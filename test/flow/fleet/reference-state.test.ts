import { afterAll, beforeAll, expect, test } from 'vitest'
import { insertSelfChecks, recordHealthEvidence } from '../../../coordinator/store/ingest/ingest.ts'
import { startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api?.stop())

test('a reference server that is silent beside other replies is dead after the second self-check', async () => {
  const monitor = await WatchedMonitor.create(api)
  const { id } = monitor.probe('eu')
  const sql = api.context.database.system
  const answersAfter = async (outcome: 'ok' | 'timeout', agoS: number) => {
    const check = { ...monitor.selfCheck(agoS), outcome }
    const { started_at, boot_id, started_uptime_ms } = check
    const times = { started_at, returned_at: started_at, boot_id, started_uptime_ms }
    await recordHealthEvidence(sql, id, [
      { ...times, domain: 'other.example', control: false, reached: null },
    ])
    await insertSelfChecks(sql, id, [check])
    return (await sql`select answers from reference_answers where reference = ${check.reference}`)[0]?.answers
  }
  expect(await answersAfter('ok', 300)).toBe(true)
  expect(await answersAfter('timeout', 200)).toBe(true)
  expect(await answersAfter('timeout', 100)).toBe(false)
})
