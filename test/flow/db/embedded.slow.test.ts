import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { access, chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { afterAll, test as base, beforeAll, describe, expect } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { connect, type DatabaseAddress } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import {
  type EmbeddedOptions,
  type EmbeddedPostgres,
  startEmbeddedPostgres,
} from '../../../coordinator/store/embedded/embedded.ts'
import { isAlive } from '../../../coordinator/store/embedded/processes.ts'
import { adminSession } from '../../support/database/address.ts'
import { isThorough } from '../../support/thorough.ts'

const isRoot = process.getuid?.() === 0
const program = join(import.meta.dirname, '../../support/database/embedded-child.ts')
const hasContainers = spawnSync('unshare', ['--pid', '--fork', '--mount-proc', 'true']).status === 0
/** Created once, because creating a database takes ten times as long as copying one. */
let madeBefore: string

beforeAll(async () => {
  madeBefore = await openFolder()
  const embedded = await startEmbeddedPostgres({
    dataDir: madeBefore,
    logger: silentLogger,
    runtime: systemRuntime,
  })
  await embedded.stop()
})

afterAll(() => rm(madeBefore, { recursive: true, force: true }))

/** A new folder that other users can access, because root runs the server as another user. */
async function openFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'mailscout-embedded-'))
  await chmod(folder, 0o755)
  return folder
}

/** A data folder with a database, and the processes that use it. */
class Home {
  readonly children: ChildProcess[] = []
  readonly #running: EmbeddedPostgres[] = []
  readonly dataDir: string

  constructor(dataDir: string) {
    this.dataDir = dataDir
  }

  forgetMadeBefore = () => rm(join(this.dataDir, 'postgres'), { recursive: true })

  start = async (options: Partial<EmbeddedOptions> = {}): Promise<EmbeddedPostgres> => {
    const embedded = await startEmbeddedPostgres({
      dataDir: this.dataDir,
      logger: silentLogger,
      runtime: systemRuntime,
      ...options,
    })
    this.#running.push(embedded)
    return embedded
  }

  /**
   * Returns the output of a coordinator started in its own container, where our processes are not visible.
   */
  startInContainer = (): Promise<string> => {
    const namespaces = ['--pid', '--ipc', '--fork', '--kill-child', '--mount-proc']
    const running = promisify(execFile)('unshare', [...namespaces, process.execPath, program, this.dataDir])
    this.children.push(running.child)
    const started = once(running.child.stdout ?? running.child, 'data').then(() => 'started')
    return Promise.race([started, running.then(String, ({ stderr }) => stderr)])
  }

  /** Another process that runs the database, as a coordinator does. */
  startChild = async (
    ...wrapper: string[]
  ): Promise<{ child: ChildProcess; pid: number; connection: DatabaseAddress }> => {
    const line = [...wrapper, process.execPath, program, this.dataDir]
    const child = spawn('env', line, { stdio: ['ignore', 'pipe', 'inherit'] })
    this.children.push(child)
    const { value = '{}' } = await createInterface({ input: child.stdout })[Symbol.asyncIterator]().next()
    return { child, ...(JSON.parse(value) as { pid: number; connection: DatabaseAddress }) }
  }

  async close(): Promise<void> {
    for (const child of this.children) child.kill('SIGKILL')
    for (const embedded of this.#running) await embedded.stop()
    await rm(this.dataDir, { recursive: true, force: true })
  }
}

// biome-ignore lint/correctness/noEmptyPattern: vitest reads there which fixtures this one needs
const test = base.extend('home', async ({}, { onCleanup }) => {
  const home = new Home(await openFolder())
  onCleanup(() => home.close())
  // `cp -a` keeps the owner, which Node's own copy does not.
  await promisify(execFile)('cp', ['-a', join(madeBefore, 'postgres'), home.dataDir])
  return home
})

async function run(address: DatabaseAddress, statement: string): Promise<unknown[]> {
  const sql = connect(address, adminSession)
  try {
    return [...(await sql.unsafe(statement))]
  } finally {
    await sql.end({ timeout: 1 })
  }
}

async function killHard(child: ChildProcess): Promise<void> {
  const gone = once(child, 'exit')
  child.kill('SIGKILL')
  await gone
}

// Concurrent, because startup is bound by the disk, not the CPU.
describe.concurrent('the embedded database', () => {
  test('keeps its data across a restart, and accepts no network connections', async ({ home: { start } }) => {
    const first = await start()
    await run(first.connection, 'create table kept as select 42 as answer')
    expect(await run(first.connection, 'show listen_addresses')).toEqual([{ listen_addresses: '' }])
    await Promise.all([first.stop(), first.stop()])
    expect(await isAlive(first.pid)).toBe(false)

    const second = await start()
    expect(await run(second.connection, 'select answer from kept')).toEqual([{ answer: 42 }])
    expect(second.pid).not.toBe(first.pid)
  })

  test('sorts the same on every machine and writes its data safely', async ({ home: { start } }) => {
    const { connection } = await start()
    expect(
      await run(
        connection,
        "select datlocprovider, datlocale, current_setting('fsync') as fsync from pg_database where " +
          "datname = 'postgres'",
      ),
    ).toEqual([{ datlocprovider: 'b', datlocale: 'C.UTF-8', fsync: 'on' }])
  })

  test.runIf(isRoot)(
    'does not run as root, and its folder is inaccessible to other users',
    async ({ home: { start } }) => {
      const embedded = await start()
      const folder = await stat(embedded.folder)
      expect(folder.uid).not.toBe(0)
      expect(folder.mode & 0o777).toBe(0o700)
      expect(await readFile(`/proc/${embedded.pid}/status`, 'utf8')).toMatch(
        new RegExp(`^Uid:\\t${folder.uid}\\t${folder.uid}\\t`, 'm'),
      )
    },
  )

  test('a killed coordinator leaves its server running; the next one stops it and keeps all committed data', async ({
    home: { start, startChild },
  }) => {
    const { child, pid, connection } = await startChild()
    await run(connection, 'create table kept as select 42 as answer')
    await killHard(child)
    expect(await isAlive(pid)).toBe(true)

    const next = await start()
    expect(await isAlive(pid)).toBe(false)
    expect(await run(next.connection, 'select answer from kept')).toEqual([{ answer: 42 }])
  })

  test('a second coordinator on the same folder is refused, and the first is unaffected', async ({
    home: { start, startChild },
  }) => {
    const { child, pid, connection } = await startChild()
    await expect(start()).rejects.toMatchObject({
      code: 'CONFLICT',
      message: expect.stringContaining(`process ${child.pid}`),
    })
    expect(await isAlive(pid)).toBe(true)
    expect(await run(connection, 'select 1 as one')).toEqual([{ one: 1 }])
    await killHard(child)
    await start()
  })

  test.skipIf(!hasContainers)(
    'a coordinator in another container is refused while the first one or its server runs',
    async ({ home: { start, startChild, startInContainer } }) => {
      const { child, connection } = await startChild()
      expect(await startInContainer()).toContain('Another coordinator uses the database')
      await killHard(child)
      expect(await startInContainer()).toContain('A database server in another container')
      expect(await run(connection, 'select 1 as one')).toEqual([{ one: 1 }])
      await start()
    },
  )

  test('a server crash is reported once, a clean stop is not, and the next start recovers', async ({
    home: { start },
  }) => {
    const exits: unknown[] = []
    let report = () => {}
    const reported = new Promise<void>((resolve) => {
      report = resolve
    })
    const first = await start({
      onUnexpectedExit: (exit) => {
        exits.push(exit.signal)
        report()
      },
    })
    await run(first.connection, 'create table kept as select 42 as answer')
    process.kill(first.pid, 'SIGKILL')
    await reported
    await first.stop()
    expect(exits).toEqual(['SIGKILL'])

    const second = await start({ onUnexpectedExit: () => exits.push('again') })
    expect(await run(second.connection, 'select answer from kept')).toEqual([{ answer: 42 }])
    await second.stop()
    expect(exits).toEqual(['SIGKILL'])
  })

  if (isThorough)
    test('an interrupted first start is redone from scratch', async ({
      home: { dataDir, forgetMadeBefore, start },
    }) => {
      await forgetMadeBefore()
      await mkdir(join(dataDir, 'postgres', 'data.unfinished', 'base'), { recursive: true })
      const { connection } = await start()
      expect(await run(connection, 'select 1 as one')).toEqual([{ one: 1 }])
      expect(await readdir(join(dataDir, 'postgres'))).not.toContain('data.unfinished')
    })

  test.skipIf(!hasContainers)('is created under a user id that has no name', async ({ home }) => {
    await home.forgetMadeBefore()
    const { connection, pid } = await home.startChild('unshare', '--map-user=54321', '--map-group=54321')
    expect(await run(connection, 'select current_user')).toEqual([{ current_user: 'postgres' }])
    process.kill(pid, 'SIGQUIT')
  })

  test('a process id reused by another program does not block the start, and that program is not touched', async ({
    home: { children, start },
  }) => {
    const first = await start()
    const path = join(first.folder, 'data', 'postmaster.pid')
    const text = await readFile(path, 'utf8')
    await first.stop()
    const owner = await stat(join(first.folder, 'data'))
    const stranger = spawn('/bin/sleep', ['60'], {
      stdio: 'ignore',
      cwd: '/',
      ...(isRoot ? { uid: owner.uid, gid: owner.gid } : {}),
    })
    children.push(stranger)
    await once(stranger, 'spawn')
    await writeFile(path, text.replace(/^\d+/, String(stranger.pid)))

    const second = await start()
    expect(await run(second.connection, 'select 1 as one')).toEqual([{ one: 1 }])
    expect(await isAlive(stranger.pid ?? 0)).toBe(true)
  })

  test('data of another major version are refused, not touched', async ({ home: { start } }) => {
    const first = await start()
    await first.stop()
    await writeFile(join(first.folder, 'data', 'PG_VERSION'), '12\n')
    await expect(start()).rejects.toMatchObject({
      code: 'CONFIG_INVALID',
      message: expect.stringContaining('PostgreSQL 12'),
    })
  })

  test('a server that cannot start says why', async ({ home: { start } }) => {
    const failing = start({ settings: { shared_buffers: 'nonsense' } })
    await expect(failing).rejects.toMatchObject({
      code: 'DATABASE_UNAVAILABLE',
      message: expect.stringContaining('shared_buffers'),
    })
  })

  if (isThorough)
    test('a path too long for a socket gets its socket elsewhere, which is removed at the end', async ({
      home: { dataDir, start },
    }) => {
      const embedded = await start({ dataDir: join(dataDir, 'x'.repeat(100)) })
      expect(Buffer.byteLength(embedded.connection.host)).toBeLessThan(60)
      expect(await run(embedded.connection, 'select 1 as one')).toEqual([{ one: 1 }])
      await embedded.stop()
      await expect(access(embedded.connection.host)).rejects.toThrow()
    })

  test.runIf(isRoot)(
    'if the server cannot access the folder, the data goes elsewhere and the location is reported',
    async ({ home: { dataDir, forgetMadeBefore, start } }) => {
      await forgetMadeBefore()
      await chmod(dataDir, 0o700)
      const first = await start()
      const location = (await readFile(join(dataDir, 'postgres', 'LOCATION'), 'utf8')).trim()
      try {
        expect(first.folder).toBe(location)
        await run(first.connection, 'create table kept as select 42 as answer')
        await first.stop()
        const second = await start()
        expect(await run(second.connection, 'select answer from kept')).toEqual([{ answer: 42 }])
        await second.stop()
      } finally {
        await rm(location, { recursive: true, force: true })
      }
      // Silently starting with an empty database would be worse than not starting.
      await expect(start()).rejects.toMatchObject({
        code: 'CONFIG_INVALID',
        message: expect.stringContaining(location),
      })
    },
  )
})

describe.concurrent('the database and its server', () => {
  test('pools and listeners reconnect to a restarted server', async ({ home: { start } }) => {
    const first = await start()
    const database = await openDatabase({
      address: first.connection,
      logger: silentLogger,
      runtime: systemRuntime,
    })
    const events: string[] = []
    let wake = () => {}
    const until = async (count: number) => {
      while (events.length < count) {
        await new Promise<void>((resolve) => {
          wake = resolve
        })
      }
    }
    const note = (event: string) => {
      events.push(event)
      wake()
    }
    await database.listen('news', note, () => note('listening'))
    await until(1)
    await first.stop()
    await expect(database.ping()).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' })

    await start()
    await until(2)
    await database.notify('news', 'hello')
    await until(3)
    await database.ping()
    expect(events).toEqual(['listening', 'listening', 'hello'])
    await database.close()
  })

  test('an ordinary user that may create roles is enough', async ({ home: { start } }) => {
    const { connection } = await start()
    await run(connection, 'create role operator login createrole')
    await run(connection, 'create database mailscout owner operator')
    const address = { ...connection, user: 'operator', database: 'mailscout' }
    const database = await openDatabase({ address, logger: silentLogger, runtime: systemRuntime })
    expect([...(await database.system`select current_user::text as name`)]).toEqual([
      { name: 'mailscout_server' },
    ])
    await database.close()
  })

  test('databases that are prepared at the same time share the roles', async ({ home: { start } }) => {
    const { connection } = await start()
    const names = ['one', 'two', 'three']
    for (const name of names) await run(connection, `create database ${name}`)
    const databases = await Promise.all(
      names.map((database) =>
        openDatabase({ address: { ...connection, database }, logger: silentLogger, runtime: systemRuntime }),
      ),
    )
    await Promise.all(databases.map((database) => database.ping()))
    await Promise.all(databases.map((database) => database.close()))
  })
})
