/**
 * Once per vitest project: one PostgreSQL and in it a migrated template, from which each test file makes its
 * own database. `TEST_DATABASE_URL` (a user that may create databases) uses that server instead of the
 * embedded one.
 */
import { rmSync, type StatsFs } from 'node:fs'
import { chmod, mkdtemp, rm, statfs } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestProject } from 'vitest/node'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import { connect, type DatabaseAddress } from '../../../coordinator/store/db/connection.ts'
import { openDatabase } from '../../../coordinator/store/db/database.ts'
import { startEmbeddedPostgres } from '../../../coordinator/store/embedded/embedded.ts'
import { adminSession, inDatabase } from './address.ts'

declare module 'vitest' {
  export interface ProvidedContext {
    databaseServer: DatabaseAddress
    databaseTemplate: string
    databaseRole: string
  }
}

/** Several times what a run needs. A container often has only 64 MB. */
const memoryBytesMin = 3 * 2 ** 30

const settings = {
  // Test data need not survive a power failure.
  fsync: 'off',
  full_page_writes: 'off',
  wal_level: 'minimal',
  max_wal_senders: '0',
  max_connections: '200',
  update_process_title: 'off',
}

/** Returns the teardown. The projects of one run share this module, so it keeps no state. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const template = `mailscout_template_${process.pid}_${project.name.replaceAll('-', '_')}`
  const external = process.env.TEST_DATABASE_URL
  const { server, stop } =
    external === undefined
      ? await startThrowaway()
      : {
          server: external,
          stop: () => administer(external, `drop database if exists ${template} with (force)`),
        }
  await administer(server, `create database ${template}`)
  const database = await openDatabase({
    address: inDatabase(server, template),
    logger: silentLogger,
    runtime: systemRuntime,
  })
  await database.close()
  await compactCatalogs(inDatabase(server, template))
  project.provide('databaseRole', database.access.systemRole)
  project.provide('databaseServer', server)
  project.provide('databaseTemplate', template)
  return stop
}

/**
 * The migrations leave dead rows in the catalogs, which each copy would carry and clean up again. Our own
 * tables are left alone, because the planner treats a table differently once it has been vacuumed.
 */
async function compactCatalogs(template: DatabaseAddress): Promise<void> {
  const catalogs = 'pg_attribute, pg_class, pg_constraint, pg_depend, pg_index, pg_trigger, pg_type'
  await administer(template, `vacuum (full) ${catalogs}`)
  await administer(template, `vacuum (freeze) ${catalogs}`)
}

/** A database is hundreds of files, which are created and removed much faster in memory than on a disk. */
async function fastestFolder(): Promise<string> {
  const memory = '/dev/shm'
  const { bavail = 0, bsize = 0 } = await statfs(memory).catch(() => ({}) as Partial<StatsFs>)
  return bavail * bsize >= memoryBytesMin ? memory : tmpdir()
}

async function startThrowaway(): Promise<{ server: DatabaseAddress; stop(): Promise<void> }> {
  const dataDir = await mkdtemp(join(await fastestFolder(), 'mailscout-test-'))
  // As root, the server runs as another user, who needs access to the folder.
  await chmod(dataDir, 0o755)
  const embedded = await startEmbeddedPostgres({
    dataDir,
    programPath: process.env.PATH,
    logger: silentLogger,
    runtime: systemRuntime,
    settings,
  })
  // After a Ctrl-C, Vitest exits without the teardown, and the server would stay and hold its memory.
  const abandon = () => {
    process.kill(embedded.pid, 'SIGQUIT')
    rmSync(dataDir, { recursive: true, force: true, maxRetries: 5 })
  }
  process.once('exit', abandon)
  const stop = async () => {
    process.off('exit', abandon)
    await embedded.stop()
    await rm(dataDir, { recursive: true, force: true })
  }
  return { server: embedded.connection, stop }
}

async function administer(address: DatabaseAddress, statement: string): Promise<void> {
  const sql = connect(address, adminSession)
  try {
    await sql.unsafe(statement)
  } finally {
    await sql.end()
  }
}
