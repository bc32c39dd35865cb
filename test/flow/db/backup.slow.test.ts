import {
  chmodSync,
  cpSync,
  existsSync,
  globSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { type BackupOptions, backUp, move, restore } from '../../../coordinator/commands/backup.ts'
import { readBackup } from '../../../coordinator/process/backup/file.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import type { DatabaseAddress, SqlPool } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { migrationsFolder } from '../../../coordinator/store/db/migrate.ts'
import { startEmbeddedPostgres } from '../../../coordinator/store/embedded/embedded.ts'
import { saveHeartbeat } from '../../../coordinator/store/fleet/probe-link.ts'
import { adoptRestores, listUndismissedRestores } from '../../../coordinator/store/operations/restores.ts'
import { emptyDatabase, everyRow, freshDatabase, type TestDatabase } from '../../support/database/database.ts'
import { uuidOf } from '../../support/probe/plans.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { firstInGate } from '../../support/thorough.ts'
import { variant } from '../../support/variant.ts'

const directory = temporaryDirectory()
const at = (name: string) => join(directory.path, name)
const file = at('backup')
const site = (
  name: string,
  { address }: { address: DatabaseAddress },
  passphrase: string | null = null,
): BackupOptions => ({
  config: {
    dataDir: at(name),
    databaseUrl: address,
    programPath: '',
    secretKeys: null,
    secretKeyFile: null,
    backups: { passphrase },
  },
  logger,
  runtime,
  write: () => {},
})
const rootOf = (name: string) => loadCoordinatorKeys(at(name), runtime).rootX
const awkward = 'Zürich 東京 "a", (b) {c} \\N \t\r\n\u2028 NULL'

/** Uses only the columns of the first release. */
async function fill(sql: SqlPool): Promise<void> {
  const id = uuidOf(1)
  await sql`insert into service_levels values (${id}, '', 3, 2, 60, 'seed', ${[awkward, '']}::text[], 0)`
  await sql`insert into customers values (${id}, ${awkward}, ${id})`
  await sql`insert into probes (id, name, region, clock_offset_ms) values (${id}, 'eu-1', 'eu', 1 / 3::float8)`
  await sql`
    insert into monitors values (${id}, ${id}, ${awkward}, 'roundtrip', '{"address": "a@b.example"}',
      60, 30, 10, 5, 5, 60, 3, 2, 'seed', false, null, now())`
  await sql`
    insert into audit_log select gen_random_uuid(), clock_timestamp(), null, ${awkward}, n, '', 'null'
    from generate_series(1, 4500) n`
}

async function made<T extends { drop(): Promise<void> }>(make: () => Promise<T>): Promise<T> {
  const database = await make()
  onTestFinished(() => database.drop())
  return database
}
const rowsOf = async (sql: SqlPool) =>
  (await everyRow(sql))
    .split('\n')
    .filter((row) => !row.includes('.sql,'))
    .sort()
const constraintsOf = (sql: SqlPool) =>
  sql`select conname, pg_get_constraintdef(oid) from pg_constraint order by 1, 2`

let source: TestDatabase
beforeAll(async () => {
  source = await freshDatabase()
  await fill(source.admin)
  const id = uuidOf(1)
  await source.admin`insert into branding (name, logo) values (${awkward}, 'data:')`
  await source.admin`insert into status_pages values (${id}, ${id}, 'Acme', true, null, 'p_1', null, '[]')`
  await source.admin`insert into status_updates values (${id}, ${id}, ${id}, null, 'x', 'info', ${awkward})`
  rootOf('source')
  await backUp(site('source', source), file)
})
afterAll(async () => {
  await source.drop()
  directory.remove()
})

test('every row and key is restored, with assignments newer than any that a probe has', async () => {
  const target = await made(emptyDatabase)
  await restore(site('empty', target), file)
  expect(
    (await target.admin`update probes set manifest_version = 0 where manifest_version > 1e12`).count,
  ).toBe(1)
  expect((await target.admin`delete from audit_log where action = 'backup.restore'`).count).toBe(1)
  expect(await rowsOf(target.admin)).toEqual(await rowsOf(source.admin))
  expect(await constraintsOf(target.admin)).toEqual(await constraintsOf(source.admin))
  expect(rootOf('empty')).toBe(rootOf('source'))
  expect(statSync(file).mode & 0o777).toBe(0o600)
})

variant('an unused installation is replaced once it has stopped, and its old keys are kept', async () => {
  const target = await made(freshDatabase)
  rootOf('started')
  await saveHeartbeat(target.admin, uuidOf(2))
  await expect(restore(site('started', target), file)).rejects.toThrow('stop it first')
  await target.admin`delete from coordinators`
  await restore(site('started', target), file)
  expect(rootOf('started')).toBe(rootOf('source'))
  expect(globSync(at('started/keys.replaced-*/root.pem'))).toHaveLength(1)
  await expect(restore(site('started', target), file)).rejects.toThrow('has customers or probes')
})

test.each(firstInGate(1, [18, 35]))(
  'a release with %i migrations is backed up without migrating, and opens intact after a restore',
  async (count) => {
    for (const name of readdirSync(migrationsFolder).sort().slice(0, count))
      cpSync(join(migrationsFolder, name), at(`released/${name}`))
    const old = await made(emptyDatabase)
    const target = await made(emptyDatabase)
    await (await openDatabase({ address: old.address, logger, runtime, migrations: at('released') })).close()
    await fill(old.admin)
    await backUp(site('source', old), at('old'))
    expect(await old.admin`select from schema_migrations`).toHaveLength(count)
    await restore(site('upgraded', target), at('old'))
    const database = await openDatabase({ address: target.address, logger, runtime })
    const names = (n: number) => database.asCustomer(uuidOf(n), (sql) => sql`select name from monitors`)
    expect([await names(1), await names(2)]).toEqual([[{ name: awkward }], []])
    await adoptRestores(database.system)
    expect(await listUndismissedRestores(database.system)).toMatchObject([{ was_running: false }])
    await database.close()
  },
)

test.each<[string, (bytes: Buffer) => Buffer, string]>([
  ['cut in half', (bytes) => bytes.subarray(0, bytes.length / 2), 'not a complete backup'],
  ['without its last byte', (bytes) => bytes.subarray(0, -1), 'not a complete backup'],
  ['of something else', () => gzipSync('{}\n'), 'not a backup that this version can read'],
  [
    'of a newer version',
    (bytes) => gzipSync(String(gunzipSync(bytes)).replace('}]}\n', '},{"version":999}]}\n')),
    'run a newer Mailscout',
  ],
])('a file %s changes nothing', async (_, spoil, text) => {
  const target = await made(emptyDatabase)
  writeFileSync(at('spoilt'), spoil(readFileSync(file)))
  await expect(restore(site('untouched', target), at('spoilt'))).rejects.toThrow(text)
  expect([await everyRow(target.admin), existsSync(at('untouched/keys'))]).toEqual(['', false])
})

test('a failed backup reports why, and leaves the previous one intact', async () => {
  const before = readFileSync(file)
  await expect(backUp(site('nowhere', source), file)).rejects.toThrow("use the coordinator's DATA_DIR")
  await expect(backUp(site('source', await made(emptyDatabase)), file)).rejects.toThrow('is empty')
  await expect(backUp(site('source', source), at('no/folder'))).rejects.toThrow(
    'was not written: there is no folder',
  )
  expect(readFileSync(file).equals(before)).toBe(true)
})

test('an encrypted backup reveals nothing, and needs its passphrase and its last byte', async () => {
  const target = await made(emptyDatabase)
  const passphrase = 'correct hörse battery'
  await backUp(site('source', source, passphrase), at('encrypted'))
  const bytes = readFileSync(at('encrypted'))
  expect(bytes.toString('latin1')).toMatch(/^age-encryption\.org\/v1\n-> scrypt /)
  writeFileSync(at('cut'), bytes.subarray(0, -1))
  const restoring = (name: string, given: string | null) => restore(site('opened', target, given), at(name))
  await expect(restoring('encrypted', null)).rejects.toThrow('set MAILSCOUT_BACKUP_PASSPHRASE')
  await expect(restoring('encrypted', 'another long phrase')).rejects.toThrow('with another passphrase')
  await expect(restoring('cut', passphrase)).rejects.toThrow('not a complete backup')
  await restoring('encrypted', passphrase)
  expect([(await target.admin`select from audit_log`).length, rootOf('opened')]).toEqual([
    4501,
    rootOf('source'),
  ])
})

variant(
  'a restore shows progress and warnings, and ignores a passphrase for an unencrypted file',
  async () => {
    const said: string[] = []
    const say = (text: string) => void said.push(text)
    await restore(
      { ...site('shown', await made(emptyDatabase), 'a passphrase not needed'), write: say, progress: say },
      file,
    )
    expect(said[0]).toMatch(/^Restoring audit_log: 2,000 rows so far/)
    expect(said.slice(-3)).toEqual([
      '',
      expect.stringContaining('Restored'),
      expect.stringMatching(/revoked.*work again/),
    ])
  },
)

variant(
  'a second restore is announced too, and says that its backup was of a running coordinator',
  async () => {
    const first = await made(emptyDatabase)
    const second = await made(emptyDatabase)
    await restore(site('first', first), file)
    await saveHeartbeat(first.admin, uuidOf(2))
    await backUp(site('first', first), at('running'))
    await restore(site('second', second), at('running'))
    await adoptRestores(second.admin)
    expect(await listUndismissedRestores(second.admin)).toMatchObject([
      { was_running: true, backup_at: Date.parse((await readBackup(at('running'), null)).made_at) },
      { was_running: false },
    ])
  },
)

test('a missing file is named in the error', async () => {
  await expect(restore(site('none', source), at('absent'))).rejects.toThrow(
    /absent cannot be read: no such file/,
  )
})

variant('after a move, nothing starts on the old embedded database, or on a new one', async () => {
  const target = await made(emptyDatabase)
  const moving = site('moving', target)
  const withoutUrl = { ...moving, config: { ...moving.config, databaseUrl: null } }
  const start = async () => (await startEmbeddedPostgres({ ...withoutUrl, ...withoutUrl.config })).stop()
  rootOf('moving')
  for (const folder of [at(''), at('moving')]) chmodSync(folder, 0o755)
  await restore(withoutUrl, file)
  await move(moving)
  // The move itself is no restore.
  expect(await target.admin`select from audit_log where action = 'backup.restore'`).toHaveLength(1)
  await expect(start()).rejects.toThrow(/was moved.*Set DATABASE_URL/)
  await expect(backUp(withoutUrl, at('stale'))).rejects.toThrow('was moved')
  renameSync(at('moving/postgres'), at('moving/aside'))
  await expect(start()).rejects.toThrow('was moved')

  renameSync(at('moving/aside'), at('moving/postgres'))
  rmSync(at('moving/database-moved'))
  await start()
})
