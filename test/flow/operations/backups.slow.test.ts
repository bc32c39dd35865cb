/** Listing and downloading the automatic backups. Making them is in daily-backups.slow.test.ts. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime, uuidv7 } from '../../../common/runtime.ts'
import { DailyBackup } from '../../../coordinator/process/backup/daily.ts'
import { writeBackup } from '../../../coordinator/process/backup/file.ts'
import { readSetUpChangeMs } from '../../../coordinator/store/operations/set-up-changes.ts'
import { type Json, startTestApi, type TestApi, testSetup } from '../../support/coordinator/api.ts'
import { freshDatabase } from '../../support/database/database.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { addProbe } from '../../support/samples/records.ts'

const directory = temporaryDirectory()
const at = (name: string) => join(directory.path, name)
const named = (day: number) => `mailscout-2020-01-0${day}.backup`
const [plain, encrypted, link, folder] = [named(1), named(2), named(3), named(4)]
const passphrase = 'correct horse battery'

let api: TestApi
beforeAll(async () => {
  const keys = { 'root.pem': Buffer.from(runtime.randomBytes(60_000)).toString('hex') }
  const backup = () => ({ made_at: '', keys, migrations: [], rows: ReadableStream.from([]) })
  await writeBackup(at(plain), backup(), null)
  await writeBackup(at(encrypted), backup(), passphrase)
  // Larger than one read.
  writeFileSync(at(encrypted), Buffer.alloc(600_000, 'abc'), { flag: 'a' })
  symlinkSync(at(encrypted), at(link))
  mkdirSync(at(folder))
  const own = await freshDatabase()
  const coordinatorId = uuidv7(runtime)
  await own.admin`insert into coordinators (id, started_at, seen_at) values (${coordinatorId}, now(), '9999-01-01')`
  const backupMaker = new DailyBackup(
    { dataDir: directory.path, backups: { folder: directory.path, keep: 7, passphrase }, environment: {} },
    { database: own.database, runtime, logger, coordinatorId },
  )
  // Only takes the task over, because no backup is due at the start.
  await backupMaker.follow()
  api = await startTestApi({ setup: testSetup({ makesBackups: true, backupMaker }) }, own)
})
afterAll(async () => {
  await api.stop()
  directory.remove()
})

const downloads = async () =>
  (await api.operator('GET', '/v1/audit-log')).body.data.filter(({ action }: Json) => /^backup/.test(action))

test('the first customers and every enrollment call for a backup, and later customers do not', async () => {
  const read = () => readSetUpChangeMs(api.database.system)
  expect(await read()).toBeNull()
  await api.customer('own')
  await api.customer('first')
  const firstMs = await read()
  expect(firstMs).toBeGreaterThan(0)
  await api.customer('later')
  expect(await read()).toBe(firstMs)
  await addProbe(api.admin, 'eu')
  expect(await read()).toBeGreaterThan(firstMs ?? 0)
})

test('the list has the files, newest first, and says which are encrypted', async () => {
  expect((await api.operator('GET', '/v1/backups')).body).toMatchObject({
    has_passphrase: true,
    files: [
      { name: encrypted, kind: 'daily', is_encrypted: true },
      { name: plain, is_encrypted: false },
    ],
  })
})

test.each([
  ['one from before the passphrase was set', plain, 409],
  ['a link', link, 404],
  ['a folder', folder, 404],
  ['a missing one', named(9), 404],
  ['a missing one from before an upgrade', 'before-upgrade-0132-2020-01-01T000000Z.backup', 404],
  ['a path', `..%2F${encrypted}`, 400],
  ['an unfinished one', `${encrypted}.7.unfinished`, 400],
])('%s is not downloaded', async (_, name, status) => {
  expect((await api.operator('GET', `/v1/backups/${name}`)).status).toBe(status)
  expect(await downloads()).toEqual([])
})

test("read-only staff only see the list, and a customer's administrator nothing", async () => {
  const viewer = api.as(
    (await api.operator('POST', '/v1/api-keys', { scope: 'read', customer_id: null })).body.key,
  )
  const { ask: customer } = await api.customer('acme')
  for (const ask of [viewer, customer]) {
    expect((await ask('GET', `/v1/backups/${encrypted}`)).status).toBe(403)
    expect((await ask('POST', '/v1/backups')).status).toBe(403)
  }
  expect((await viewer('GET', '/v1/backups')).status).toBe(200)
  expect((await customer('GET', '/v1/backups')).status).toBe(403)
  expect(await downloads()).toEqual([])
})

test('an administrator downloads an encrypted one, which is audited and never cached', async () => {
  const { headers, rawPayload } = await api.app.inject({
    url: `/v1/backups/${encrypted}`,
    headers: { authorization: `Bearer ${api.operatorKey}` },
  })
  expect(headers).toMatchObject({
    'cache-control': 'no-store',
    'content-disposition': `attachment; filename="${encrypted}"`,
  })
  expect(rawPayload.equals(readFileSync(at(encrypted)))).toBe(true)
  expect(await downloads()).toMatchObject([{ action: 'backup.download', object_name: encrypted }])
})
