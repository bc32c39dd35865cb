/** Moving the embedded database between Debian's PostgreSQL 15 and version 18. */
import { chmodSync, existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import {
  atInstalledDatabase,
  type BackupOptions,
  backUp,
  restore,
  upgradeDatabase,
} from '../../../coordinator/commands/backup.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import { asAdministrator, openDatabase } from '../../../coordinator/store/db/database.ts'
import { everyRow } from '../../support/database/database.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { variant } from '../../support/variant.ts'

const directory = temporaryDirectory()
afterAll(() => directory.remove())
const dataDir = directory.path
const at = (name: string) => join(dataDir, 'postgres', name)
const versionOf = (name: string) => Number(readFileSync(at(`${name}/PG_VERSION`), 'utf8'))
const options: BackupOptions = {
  config: {
    dataDir,
    databaseUrl: null,
    programPath: '',
    secretKeys: null,
    secretKeyFile: null,
    backups: { passphrase: null },
  },
  logger,
  runtime,
  write: () => {},
}

async function contents(): Promise<string[]> {
  let rows: string[] = []
  await atInstalledDatabase(options, (address) =>
    asAdministrator({ ...options, address }, async (sql) => {
      rows = (await everyRow(sql)).split('\n').filter((row) => !row.includes('.sql,'))
      expect((await sql`select lower('Ü') as folded, 'Z' < 'a' as by_bytes`)[0]).toEqual({
        folded: 'ü',
        by_bytes: true,
      })
    }),
  )
  return rows.sort()
}

describe.skipIf(!existsSync('/usr/lib/postgresql/15/bin/initdb'))('another PostgreSQL version', () => {
  let before: string[]
  beforeAll(async () => {
    chmodSync(dataDir, 0o755)
    await atInstalledDatabase(options, async (address) => {
      const database = await openDatabase({ ...options, address })
      await database.system`insert into branding (name, logo) values ('Zürich', 'data:')`
      await database.close()
    })
    loadCoordinatorKeys(dataDir, runtime)
    before = await contents()
    expect(before.join()).toContain('Zürich')
  })

  test.each([
    [18, 15],
    [15, 18],
  ])('from %i to %i every row moves, and the old folder stays', async (from, to) => {
    await upgradeDatabase(options, to)
    expect([versionOf(`data.${from}`), versionOf('data')]).toEqual([from, to])
    expect(await contents()).toEqual(before)
  })

  test('a version that is not installed, or a running database, changes nothing', async () => {
    await expect(upgradeDatabase(options, 14)).rejects.toThrow('No supported PostgreSQL 14')
    await atInstalledDatabase(options, () =>
      expect(upgradeDatabase(options, 15)).rejects.toMatchObject({ code: 'CONFLICT' }),
    )
    expect(versionOf('data')).toBe(18)
  })

  test('a move that was killed between its renames is completed', async () => {
    renameSync(at('data'), at('data.next'))
    expect(await contents()).toEqual(before)
  })

  variant('without the old programs, only a whole backup replaces the data', async () => {
    const whole = join(dataDir, 'whole')
    const cut = join(dataDir, 'cut')
    await backUp(options, whole)
    writeFileSync(cut, readFileSync(whole).subarray(0, -30))
    writeFileSync(at('data/PG_VERSION'), '99\n')
    const folders = readdirSync(at(''))
    await expect(contents()).rejects.toThrow('mailscout restore FILE')
    await expect(restore(options, cut)).rejects.toThrow()
    expect(readdirSync(at(''))).toEqual(folders)
    await restore(options, whole)
    const after = await contents()
    const added = after.filter((row) => !before.includes(row))
    expect(added).toEqual([expect.stringContaining('backup.restore')])
    expect([before.filter((row) => !after.includes(row)), versionOf('data.99')]).toEqual([[], 99])
  })
})
