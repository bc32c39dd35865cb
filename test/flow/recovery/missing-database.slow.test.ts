/** A data directory that has been in use gets no new database, from a start or from a command. */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { type CoordinatorOptions, startCoordinator } from '../../../coordinator/app.ts'
import { readCommand } from '../../../coordinator/commands/commands.ts'
import { readCoordinatorConfig } from '../../../coordinator/config.ts'
import { startDatabaseSource } from '../../../coordinator/process/database-source.ts'
import { secretKeysFrom } from '../../../coordinator/settings/keys/secret-keys.ts'
import { loadCoordinatorKeys } from '../../../coordinator/settings/keys/signing-keys.ts'
import type { DatabaseAddress } from '../../../coordinator/store/db/connection.ts'
import { freePort } from '../../../demo/free-port.ts'
import { commandIn, openFolder } from '../../support/damage.ts'
import { inDatabase } from '../../support/database/address.ts'
import { emptyDatabase, everyRow, freshDatabase } from '../../support/database/database.ts'
import { variant } from '../../support/variant.ts'

const folder = openFolder()
const backup = join(folder, 'backup')
let count = 0

/** `address` is null for the embedded database. */
function site(dataDir: string, address: DatabaseAddress | null): CoordinatorOptions {
  const config = readCoordinatorConfig({ DATA_DIR: dataDir, HOST: '127.0.0.1', PATH: process.env.PATH })
  return {
    config: { ...config, databaseUrl: address as string | null },
    runtime,
    logger,
    write() {},
    onFatal() {},
  }
}

function newDataDir(): string {
  const dataDir = join(folder, `data-${++count}`)
  mkdirSync(dataDir, { mode: 0o755 })
  return dataDir
}

/** As any release leaves it. */
function usedDataDir(): string {
  const dataDir = newDataDir()
  loadCoordinatorKeys(dataDir, runtime)
  return dataDir
}

async function made<T extends { drop(): Promise<void> }>(make: () => Promise<T>): Promise<T> {
  const database = await make()
  onTestFinished(() => database.drop())
  return database
}

async function open(options: CoordinatorOptions): Promise<void> {
  const source = await startDatabaseSource(options)
  await source
    .open()
    .then((database) => database.close())
    .finally(source.stop)
}

const run = async (options: CoordinatorOptions, ...args: string[]) => await readCommand(args)?.(options)

async function refusal(attempt: Promise<unknown>): Promise<string> {
  await expect(attempt).rejects.toMatchObject({ code: 'DATABASE_MISSING' })
  return await attempt.then(String, (error: Error) => error.message)
}

beforeAll(async () => {
  const source = await freshDatabase()
  await run(site(usedDataDir(), source.address), 'backup', backup).finally(source.drop)
})
afterAll(() => rmSync(folder, { recursive: true }))

const commands = [
  ['sign-in'],
  ['rotate-secrets'],
  ['replace-root-key'],
  ['backup', join(folder, 'unwritten')],
]

describe('an external database', () => {
  test('that is empty stops the start and every command, until it is restored', async () => {
    const empty = await made(emptyDatabase)
    const options = site(usedDataDir(), empty.address)
    options.config.port = await freePort()
    expect(await refusal(startCoordinator(options))).toMatch(/database mailscout_test\w+\) is empty/)
    for (const command of commands) await refusal(run(options, ...command))
    expect(await everyRow(empty.admin)).toBe('')

    await expect(run(options, 'restore', join(folder, 'absent'))).rejects.toThrow('cannot be read')
    expect(await refusal(open(options))).toContain('mailscout restore FILE')
    await run(options, 'restore', backup)
    await open(options)
  })

  test('that was dropped gets the same advice', async () => {
    const { address } = await made(emptyDatabase)
    const message = await refusal(open(site(usedDataDir(), inDatabase(address, 'dropped'))))
    expect(message).toMatch(/\(database dropped\) does not exist.*mailscout restore FILE/s)
  })

  test('is named if DATABASE_URL is lost, and no embedded one is made', async () => {
    const dataDir = newDataDir()
    await open(site(dataDir, (await made(freshDatabase)).address))
    expect(await refusal(open(site(dataDir, null)))).toMatch(/last used .*mailscout_test.*DATABASE_URL/s)
    expect(existsSync(join(dataDir, 'postgres'))).toBe(false)
  })

  test('is made after the command to start afresh, which deletes nothing', async () => {
    const options = site(usedDataDir(), (await made(emptyDatabase)).address)
    const { dataDir } = options.config
    writeFileSync(join(dataDir, 'settings-cache.json'), '[]')
    execFileSync('sh', ['-c', commandIn(await refusal(open(options)))])
    const [aside = ''] = readdirSync(dataDir)
    expect(readdirSync(join(dataDir, aside))).toEqual(['keys', 'settings-cache.json'])
    await open(options)
  })

  variant('is made by coordinators that share the files of an interrupted first start', async () => {
    const options = site(newDataDir(), (await made(emptyDatabase)).address)
    const { config } = options
    secretKeysFrom(config, runtime)()
    writeFileSync(join(config.dataDir, 'outage-host-8080.json'), '{}')
    // With an offline root key, the operator supplies these.
    for (const name of ['root.pub', 'coordinator.pem', 'coordinator.crt'])
      writeFileSync(join(config.dataDir, 'keys', name), '')
    await Promise.all([open(options), open(options)])
  })
})

describe('the embedded database', () => {
  test.each(['keys/root.pem', 'settings-cache.json', 'probe/identity.json', 'backups/mailscout-1.backup'])(
    'is not made beside the %s of an earlier release',
    async (name) => {
      const dataDir = newDataDir()
      mkdirSync(dirname(join(dataDir, name)), { recursive: true })
      writeFileSync(join(dataDir, name), '')
      expect(await refusal(open(site(dataDir, null)))).toContain(join(dataDir, 'postgres'))
    },
  )

  test('is not made by a command', async () => {
    const options = site(usedDataDir(), null)
    for (const command of [...commands, ['upgrade-database']]) await refusal(run(options, ...command))
    await refusal(run(site(options.config.dataDir, (await made(emptyDatabase)).address), 'move'))
    expect(existsSync(join(options.config.dataDir, 'postgres'))).toBe(false)
  })

  variant('is still missing if it was emptied, or after a restore that failed', async () => {
    const options = site(usedDataDir(), null)
    mkdirSync(join(options.config.dataDir, 'postgres/data'), { recursive: true })
    await refusal(open(options))
    execFileSync('sh', ['-c', 'head -c -8 "$0" > "$0.cut"', backup])
    await expect(run(options, 'restore', `${backup}.cut`)).rejects.toThrow('not a complete backup')
    await refusal(open(options))
    await run(options, 'restore', backup)
    await open(options)

    const { address } = await made(emptyDatabase)
    expect(await refusal(open(site(options.config.dataDir, address)))).toContain('mailscout move')
  })
})
