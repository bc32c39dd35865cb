/** The backup that precedes migrations. The upgrade test shows that the previous release restores it. */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { minuteMs } from '../../../common/durations.ts'
import { silentLogger as logger } from '../../../common/log.ts'
import { type Runtime, systemRuntime } from '../../../common/runtime.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { upgradeWithoutBackup } from '../../../coordinator/core/warnings/kinds/installation/upgrade-backup.ts'
import { installationSources } from '../../../coordinator/flow/warnings/installation-sources.ts'
import { readBackup } from '../../../coordinator/process/backup/file.ts'
import { openBackupFolder } from '../../../coordinator/process/backup/place.ts'
import { openInstalled } from '../../../coordinator/process/database-source.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { migrationsFolder } from '../../../coordinator/store/db/migrate.ts'
import { openFolder } from '../../support/damage.ts'
import { emptyDatabase } from '../../support/database/database.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'
import { FakeRuntime } from '../../support/fake-runtime.ts'
import { patienceMs } from '../../support/patience.ts'
import { variant } from '../../support/variant.ts'

/** An installation of a release with only the first migration. */
async function installation(settings: Record<string, string> = {}, { isUsed = true } = {}) {
  const dataDir = openFolder()
  const own = await emptyDatabase()
  const relay = await DatabaseRelay.before(own.address, null)
  onTestFinished(async () => {
    relay.close()
    await own.drop()
    rmSync(dataDir, { recursive: true })
  })
  const config = readCoordinatorConfig({ DATA_DIR: dataDir, DATABASE_URL: relay.url, ...settings })
  const migrations = join(dataDir, 'migrations')
  cpSync(join(migrationsFolder, '0001-foundation.sql'), join(migrations, '0001-foundation.sql'))
  const { folder } = config.backups

  /** Returns the texts of the faults that it would report. */
  async function start(runtime: Runtime = systemRuntime): Promise<string[]> {
    const options = { config, runtime, logger, onFatal() {} }
    const database = await openInstalled(options, { address: relay.url, migrations })
    try {
      const upgrade = await installationSources.upgrade?.read({ sql: database.system } as never)
      const seen = upgradeWithoutBackup.observe({ upgrade, now_ms: await database.nowMs() } as never)
      return seen.map(({ facts }) => facts.text)
    } finally {
      await database.close()
    }
  }

  await start()
  if (isUsed) {
    loadCoordinatorKeys(dataDir, systemRuntime)
    await own.admin`insert into probes (id, name, region) values (gen_random_uuid(), 'eu-1', 'eu')`
  }
  return {
    admin: own.admin,
    config,
    start,
    release: (version: number, text = 'select 1') =>
      writeFileSync(join(migrations, `000${version}-test.sql`), text),
    applied: async () => (await own.admin`select from schema_migrations`).length,
    files: () => (existsSync(folder) ? readdirSync(folder) : []).filter((name) => !name.startsWith('.')),
    pathOf: (name = '') => join(folder, name),
  }
}

test('one of several coordinators makes it, encrypted, with the old schema and the keys', async () => {
  const passphrase = 'a long passphrase'
  const { start, release, files, pathOf } = await installation({ MAILSCOUT_BACKUP_PASSPHRASE: passphrase })
  release(2)
  release(3)
  expect(await Promise.all([start(), start(), start()])).toEqual([[], [], []])
  expect(files()).toEqual([expect.stringMatching(/^before-upgrade-0001-.*\.backup$/)])
  await expect(readBackup(pathOf(files()[0]), null)).rejects.toThrow('is encrypted')
  const backup = await readBackup(pathOf(files()[0]), passphrase)
  expect([backup.migrations.length, 'root.pem' in backup.keys]).toEqual([1, true])
  const tables = []
  for await (const { table } of backup.rows) tables.push(table)
  expect(tables).toContain('probes')
})

variant('no retry replaces it, and another is made only if the previous release has run since', async () => {
  const { admin, start, release, files, pathOf } = await installation()
  const fail = () => expect(start()).rejects.toMatchObject({ code: 'MIGRATION_FAILED' })
  release(2, 'select 1 / 0')
  await fail()
  const [first] = files()
  const content = readFileSync(pathOf(first))
  await fail()
  expect(files()).toEqual([first])

  await admin`update probes set last_seen_at = now()`
  release(2)
  release(3, 'select 1 / 0')
  await fail()
  const both = files()
  expect(both).toEqual([first, expect.stringMatching(/^before-upgrade-0001-/)])
  await fail()
  release(3)
  await start()
  expect([files(), readFileSync(pathOf(first))]).toEqual([both, content])
})

variant('only those of the last three upgrades are kept, and those of other installations', async () => {
  const { start, release, files, pathOf } = await installation()
  mkdirSync(pathOf())
  for (const name of ['before-upgrade-0000-other.backup', 'before-upgrade-0001-x.backup.7.unfinished'])
    writeFileSync(pathOf(name), '')
  for (const version of [2, 3, 4, 5]) {
    release(version)
    await start()
  }
  expect(files().map((name) => name.split('-')[2])).toEqual(['0000', '0002', '0003', '0004'])
})

test.each([
  ['backups are off', { MAILSCOUT_BACKUP_KEEP: '0' }, true],
  ['the first start was interrupted', {}, false],
])('there is none if %s', async (_, settings, isUsed) => {
  const { start, release, files } = await installation(settings, { isUsed })
  release(2)
  expect([await start(), files()]).toEqual([[], []])
})

test('a vanished folder is not made anew, and the fault outlasts a restart', async () => {
  const { config, start, release, applied, pathOf } = await installation()
  await openBackupFolder(config)
  rmSync(pathOf(), { recursive: true })
  release(2)
  const faults = [expect.stringMatching(/migrated without it.*backups is missing/)]
  expect([await start(), await applied(), existsSync(pathOf())]).toEqual([faults, 2, false])
  expect(await start()).toEqual(faults)
})

variant('after five minutes the migrations go ahead, and no file is left', async () => {
  const { admin, start, release, applied, files } = await installation()
  release(2)
  const runtime = new FakeRuntime()
  const [starting] = await admin.begin(async (sql) => {
    await sql`set local idle_in_transaction_session_timeout = 0`
    // This locks an index, so the backup gets the locks on its tables, begins its file, and only then waits.
    await sql`reindex index monitors_pkey`
    const starting = start(runtime)
    await expect.poll(files, { timeout: patienceMs }).toEqual([expect.stringMatching(/unfinished$/)])
    await runtime.advanceAsync(5 * minuteMs - 1000)
    expect(await applied()).toBe(1)
    await runtime.advanceAsync(1000)
    await expect.poll(applied, { timeout: patienceMs }).toBe(2)
    return [starting]
  })
  expect([await starting, files()]).toEqual([[expect.stringContaining('it took more than 5 min')], []])
})
