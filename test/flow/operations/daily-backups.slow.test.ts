/** Who makes the daily backups, and what happens to their folder. Each is a real `mailscout backup`. */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { dayMs } from '../../../common/durations.ts'
import { silentLogger as logger } from '../../../common/log.ts'
import { type Runtime, systemRuntime, uuidv7 } from '../../../common/runtime.ts'
import { DailyBackup } from '../../../coordinator/process/backup/daily.ts'
import { readBackup } from '../../../coordinator/process/backup/file.ts'
import { saveHeartbeat } from '../../../coordinator/store/fleet/probe-link.ts'
import { type Json, startTestApi, testSetup } from '../../support/coordinator/api.ts'
import { DatabaseRelay } from '../../support/database/relay.ts'
import { fastRuntime } from '../../support/fast-runtime.ts'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'
import { variant } from '../../support/variant.ts'

const named = (day: number, number = '') => `mailscout-2020-01-0${day}${number}.backup`
const inFolder = (folder: string) => readdirSync(folder).filter((name) => !name.startsWith('.'))
/** Runs in the backup's process, before its own code. */
const running = (code: string) => ({
  NODE_OPTIONS: `--import="data:text/javascript,${encodeURIComponent(code)}"`,
})

function newFolder(): string {
  const { path, remove } = temporaryDirectory()
  onTestFinished(remove)
  return path
}

type Options = { keep?: number; environment?: object; runtime?: Runtime }

/** Returns a function that adds a coordinator. */
async function newInstallation() {
  const own = await startTestApi()
  const relay = await DatabaseRelay.before(own.address, null)
  onTestFinished(() => own.stop().then(() => relay.close()))
  const { database, admin } = own
  // The test databases are copies of one.
  await admin`update backup_state set began_ms = ${Date.now()}, listed_since_ms = ${Date.now()}`

  return async (folder: string, { keep = 2, ...options }: Options = {}) => {
    const dataDir = newFolder()
    mkdirSync(join(dataDir, 'keys'))
    writeFileSync(join(dataDir, 'keys/coordinator.pem'), 'a key')
    const coordinatorId = uuidv7(systemRuntime)
    await saveHeartbeat(database.system, coordinatorId)
    const seenIn = (time: string) =>
      admin`update coordinators set seen_at = now() + ${time}::interval where id = ${coordinatorId}`
    await seenIn('1 hour')
    let day = 1
    const runtime = options.runtime ?? { ...systemRuntime, wallMs: () => Date.UTC(2020, 0, 0) + day * dayMs }
    const environment = { DATA_DIR: dataDir, DATABASE_URL: relay.url, ...options.environment }
    const daily = new DailyBackup(
      { dataDir, backups: { folder, keep, passphrase: null }, environment },
      { database, runtime, logger, coordinatorId },
    )
    const api = await startTestApi({ setup: testSetup({ makesBackups: keep > 0, backupMaker: daily }) }, own)
    onTestFinished(() => api.app.close())
    const ask = api.as(own.operatorKey)
    return {
      daily,
      dataDir,
      ask,
      die: () => seenIn('-1 min'),
      status: async () => (await ask('GET', '/v1/backups')).body,
      readiness: async () =>
        (await ask('GET', '/v1/readiness')).body.items.find(({ id }: Json) => id === 'backups'),
      /** The hourly attempt, on this day of January 2020. */
      attemptOn(date: number) {
        day = date
        return daily.makeIfDue()
      },
    }
  }
}

variant(
  'one of two coordinators makes the backups, both answer alike, and the other takes over',
  async () => {
    const add = await newInstallation()
    const folders = [newFolder(), newFolder()] as const
    const both = [await add(folders[0]), await add(folders[1])] as const
    await Promise.all(both.map((one) => one.attemptOn(1)))
    expect(folders.flatMap(inFolder)).toEqual([named(1)])
    const [first, second] = inFolder(folders[0]).length > 0 ? ([0, 1] as const) : ([1, 0] as const)
    const [maker, other] = [both[first], both[second]]
    expect(await other.status()).toMatchObject({ folder: folders[first], files: [{ name: named(1) }] })
    expect(await other.status()).toEqual(await maker.status())
    expect((await other.readiness()).finding).toContain(`The latest is ${named(1)} in ${folders[first]} on `)
    expect((await other.ask('GET', `/v1/backups/${named(1)}`)).body.detail).toContain('another coordinator')

    expect((await other.ask('POST', '/v1/backups')).body.is_running).toBe(true)
    await maker.daily.follow()
    expect(await other.status()).toMatchObject({ is_running: false, files: [{}, {}] })

    await maker.die()
    await other.daily.follow()
    expect(inFolder(folders[second])).toEqual([named(1)])
    await maker.attemptOn(2)
    expect(inFolder(folders[first])).not.toContain(named(2))
  },
)

variant('MAILSCOUT_BACKUP_KEEP=0 switches them off, unless another coordinator makes them', async () => {
  const add = await newInstallation()
  const folder = join(newFolder(), 'backups')
  const off = await add(folder, { keep: 0 })
  onTestFinished(await off.daily.start())
  await off.attemptOn(1)
  expect(existsSync(folder)).toBe(false)
  expect(await off.readiness()).toMatchObject({ status: 'ok', finding: expect.stringContaining('KEEP=0') })
  expect((await off.ask('POST', '/v1/backups')).status).toBe(409)
  await (await add(folder)).attemptOn(1)
  expect(await off.status()).toMatchObject({ folder, files: [{ name: named(1) }] })
})

variant(
  'the oldest daily backup goes, but none of another installation or from before an upgrade',
  async () => {
    const folder = newFolder()
    const good = await (await newInstallation())(folder, { keep: 1 })
    const kept = ['before-upgrade-0132-2020-01-01T000000Z.backup', 'mailscout-own.backup']
    for (const name of [...kept, `${named(1)}.7.unfinished`]) writeFileSync(join(folder, name), '')
    await good.attemptOn(1)
    const empty = await (await newInstallation())(folder, { keep: 1 })
    await empty.attemptOn(1)
    expect(inFolder(folder)).toEqual(expect.arrayContaining([named(1), named(1, 'T240002Z')]))
    await empty.attemptOn(2)
    expect(inFolder(folder).sort()).toEqual([kept[0], named(1), named(2), kept[1]])
    await good.attemptOn(3)
    expect(await good.status()).toMatchObject({
      files: [
        { name: named(3), is_own: true },
        { name: named(2), is_own: false },
      ],
      upgrade_files: [{ name: kept[0] }],
    })
    expect((await readBackup(join(folder, named(3)), null)).keys).toEqual({ 'coordinator.pem': 'a key' })
  },
)

variant(
  'a folder that has vanished is not made anew, until it is back or the operator starts afresh',
  async () => {
    const add = await newInstallation()
    const folder = join(newFolder(), 'backups')
    const [maker, other] = [await add(folder), await add(folder)]
    await maker.attemptOn(1)
    onTestFinished(await other.daily.start())
    await other.daily.follow()
    renameSync(folder, `${folder}.away`)
    await expect(maker.attemptOn(2)).rejects.toThrow(`${folder} is missing`)
    expect(await other.status()).toMatchObject({ files: [] })
    const record = join(maker.dataDir, 'backup-folders')
    expect(await other.readiness()).toMatchObject({
      status: 'warning',
      finding: expect.stringContaining(`copy the folder back. To start afresh, delete the file ${record}`),
    })

    await maker.die()
    await expect(other.attemptOn(2)).rejects.toThrow('is missing')
    expect(existsSync(folder)).toBe(false)
    // An empty mount point.
    mkdirSync(folder)
    await expect(other.attemptOn(2)).rejects.toThrow('has lost its backups')
    expect(readdirSync(folder)).toEqual([])

    renameSync(`${folder}.away`, folder)
    await other.attemptOn(1)
    expect(await other.readiness()).toMatchObject({ status: 'ok' })

    rmSync(folder, { recursive: true })
    rmSync(join(other.dataDir, 'backup-folders'))
    await other.attemptOn(2)
    expect(inFolder(folder)).toEqual([named(2)])
  },
)

test('a backup that fails removes nothing, says why, and leaves no file even if it was killed', async () => {
  const folder = newFolder()
  const add = await newInstallation()
  const first = await add(folder, { keep: 1 })
  await first.attemptOn(1)
  rmSync(join(first.dataDir, 'keys'), { recursive: true })
  await expect(first.attemptOn(2)).rejects.toThrow()
  expect((await first.status()).problem).toContain('has no keys')

  await first.die()
  const environment = running(`import { writeFileSync } from 'node:fs'
    writeFileSync(process.argv[3] + '.7.unfinished', '')
    process.kill(process.pid, 'SIGKILL')`)
  const second = await add(folder, { keep: 1, environment })
  await expect(second.attemptOn(2)).rejects.toThrow('it was ended by SIGKILL')
  expect(inFolder(folder)).toEqual([named(1)])
})

test('a backup that hangs is ended when its folder stops working', async () => {
  const folder = join(newFolder(), 'backups')
  const environment = running(`import { rmSync } from 'node:fs'
    rmSync(${JSON.stringify(folder)}, { recursive: true })
    await new Promise(() => setInterval(() => {}, 1000))`)
  const { daily, status } = await (await newInstallation())(folder, {
    environment,
    runtime: fastRuntime(600),
  })
  await expect(daily.makeIfDue()).rejects.toThrow('ENOENT')
  expect((await status()).problem).toContain(folder)
})
