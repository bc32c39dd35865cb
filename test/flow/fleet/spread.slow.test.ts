/** Monitors that are added together are not tested together, which would overload a server that they share. */
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { startTestApi } from '../../support/coordinator/api.ts'
import { databaseOfRelease } from '../../support/database/released.ts'
import { newId } from '../../support/samples/watched-monitor.ts'

/** In how many minutes of a 20-minute interval the monitors' tests start. */
const minutesUsed = async (sql: Sql): Promise<number> =>
  (await sql`select distinct floor(extract(epoch from epoch_at) / 60)::bigint % 20 from monitors`).length

test.each([
  ['roundtrip', { address: 'scout@acme.example' }],
  ['smtp', { host: 'mx.acme.example' }],
])('new %s monitors are spread over their interval', async (kind, target) => {
  const api = await startTestApi()
  onTestFinished(() => api.stop())
  const monitors = Array.from({ length: 50 }, (_, at) => ({
    external_id: `${at}`,
    name: `Mail ${at}`,
    kind,
    target,
  }))
  const customer = { external_id: 'a', name: 'Acme', service_level: 'standard', monitors }
  expect((await api.operator('POST', '/v1/customers/onboard', customer)).status).toBe(200)
  expect(await minutesUsed(api.admin)).toBeGreaterThan(8)
})

test('the monitors of a mail system stay together, so that they fail together', async () => {
  const api = await startTestApi()
  onTestFinished(() => api.stop())
  const { ask } = await api.customer('Acme')
  const monitors = ['smtp', 'imap', 'pop3'].map((kind) => ({ kind, target: { host: 'mx.acme.example' } }))
  await ask('POST', '/v1/mail-systems', { name: 'Acme', monitors })
  const shifts = await api.admin`
    select round(extract(epoch from epoch_at - min(epoch_at) over ()) / 120)::int as shift from monitors`
  expect(shifts).toEqual([{ shift: 0 }, { shift: 0 }, { shift: 0 }])
})

/** Upgrades a database of 0.5 with an import of this many monitors. */
async function upgrade(count: number): Promise<Sql> {
  const { address, admin, drop } = await databaseOfRelease(89)
  onTestFinished(drop)
  const id = newId()
  await admin.unsafe(`
    insert into service_levels (id, name, vantages, quorum, period_min_s, mode, channels, sms_per_day)
    values ('${id}', 'old', 3, 2, 60, 'seed', '{sms}', 100);
    insert into customers (id, name, service_level_id) values ('${id}', 'Acme', '${id}');
    insert into monitors (customer_id, id, name, kind, target, period_s, timeout_s, slow_s, retest_wait_s,
      hard_confirm_s, open_period_s, accept_echo, vantages, quorum, mode, epoch_at, assign_at)
    select '${id}', gen_random_uuid(), 'Mail', 'roundtrip', '{"address":"scout@acme.example"}', 1200, 600,
      120, 30, 180, 300, false, 3, 2, 'seed', now(), null
    from generate_series(1, ${count})`)
  await (await openDatabase({ address, logger, runtime })).close()
  return admin
}

const assignmentStates = (sql: Sql) =>
  sql`select distinct generation, target_generation, assign_at is not null as is_due from monitors`

test('the upgrade spreads a large installation, whose results go on counting', async () => {
  const admin = await upgrade(101)
  expect(await minutesUsed(admin)).toBeGreaterThan(8)
  expect(await assignmentStates(admin)).toEqual([{ generation: 2, target_generation: 1, is_due: true }])
})

test('the upgrade leaves a small installation as it is', async () => {
  const admin = await upgrade(100)
  expect(await minutesUsed(admin)).toBe(1)
  expect(await assignmentStates(admin)).toEqual([{ generation: 1, target_generation: 1, is_due: false }])
})
