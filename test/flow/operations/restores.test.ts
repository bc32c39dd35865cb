/** What the API says of a restore. The command's part is in db/backup.slow.test.ts. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { isoTime, minuteMs } from '../../../common/durations.ts'
import { MailscoutError } from '../../../common/errors.ts'
import type { HubContext } from '../../../coordinator/hub/context.ts'
import { explainRefusal } from '../../../coordinator/hub/refusals.ts'
import { saveHeartbeat } from '../../../coordinator/store/fleet/probe-link.ts'
import {
  adoptRestores,
  logRestore,
  unknownProbesMax,
} from '../../../coordinator/store/operations/restores.ts'
import { type Json, startTestApi, type TestApi } from '../../support/coordinator/api.ts'
import { addProbe } from '../../support/samples/records.ts'
import { newId, WatchedMonitor } from '../../support/samples/watched-monitor.ts'

let api: TestApi
beforeAll(async () => {
  api = await startTestApi()
})
afterAll(() => api.stop())

const listed = async (): Promise<Json[]> => (await api.operator('GET', '/v1/restores')).body.data

async function restored(): Promise<string> {
  const id = newId()
  await logRestore(api.admin, id, isoTime(Date.now() - 30 * minuteMs))
  await adoptRestores(api.database.system)
  return id
}

const knock = (probe_id: string) =>
  explainRefusal(
    api.context as HubContext,
    { address: '203.0.113.7', challenged: null },
    JSON.stringify({ type: 'hello', probe_id }),
    new MailscoutError('ISSUER_UNKNOWN', 'refused'),
  )

test('each restore stays, also across starts, until an administrator dismisses it', async () => {
  const first = await restored()
  const second = await restored()
  expect((await listed()).map(({ id }) => id).sort()).toEqual([first, second].sort())
  const viewer = api.as(
    (await api.operator('POST', '/v1/api-keys', { scope: 'read', customer_id: null })).body.key,
  )
  expect((await viewer('GET', '/v1/restores')).body.data[0].undone[0]).toContain('Deleted customers')
  expect((await viewer('POST', `/v1/restores/${first}/dismiss`)).status).toBe(403)
  expect((await (await api.customer('acme')).ask('GET', '/v1/restores')).status).toBe(403)
  for (const id of [first, first, second])
    expect(
      (await api.operator('POST', `/v1/restores/${id}/dismiss`, {}, { 'idempotency-key': newId() })).status,
    ).toBe(204)
  expect((await api.operator('POST', `/v1/restores/${newId()}/dismiss`)).status).toBe(404)
  await adoptRestores(api.database.system)
  expect(await listed()).toEqual([])
  expect(await api.admin`select from audit_log where action = 'restore.dismiss'`).toHaveLength(2)
})

test('it lists the probes that are unknown or have another key, within a limit', async () => {
  await knock(newId())
  await restored()
  const known = await addProbe(api.admin, 'sa', 'sa-1')
  const unknown = newId()
  for (const id of [known.id, unknown, unknown]) await knock(id)
  expect((await listed())[0].refused_probes).toMatchObject([
    { id: known.id, name: 'sa-1' },
    { id: unknown, name: null, address: '203.0.113.7' },
  ])
  for (let count = 0; count < unknownProbesMax; count++) await knock(newId())
  expect((await listed())[0].refused_probes).toHaveLength(1 + unknownProbesMax)
})

test('a result that a probe has kept ends the lost time', async () => {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu'] })
  const id = await restored()
  await monitor.report('eu', [{ outcome: 'ok', agoS: 120 }])
  const [row] = await api.admin`
    select lost_until = (select max(started_at) from results) as is_ended from restores where id = ${id}`
  expect(row?.is_ended).toBe(true)
})

test('a probe that was offline across the backup does not end the time that others have lost', async () => {
  const monitor = await WatchedMonitor.create(api, { regions: ['eu', 'us'] })
  await api.admin`update probes set last_seen_at = null`
  await api.admin`update probes set last_seen_at = now() where id = ${monitor.probe('us').id}`
  await saveHeartbeat(api.admin, newId())
  const id = await restored()
  const lostMinutes = async () => {
    const [row] = await api.admin`select backup_at, lost_until from restores where id = ${id}`
    return Math.round((Number(row?.lost_until) - Number(row?.backup_at)) / minuteMs)
  }
  await monitor.report('eu', [{ outcome: 'ok', agoS: 29 * 60 }])
  expect(await lostMinutes()).toBe(30)
  await monitor.report('us', [{ outcome: 'ok', agoS: 5 * 60 }])
  expect(await lostMinutes()).toBe(25)
  await monitor.report('eu', [{ outcome: 'ok', agoS: 20 * 60 }])
  expect(await lostMinutes()).toBe(25)
})
