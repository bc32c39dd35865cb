/**
 * Once per vitest project: one PostgreSQL and in it a migrated template, from which each test file makes its
 * own database. `TEST_DATABASE_URL` (a user that may create databases) uses that server instead of the
 * embedded one.
 */
import { chmod, mkdtemp, rm } from 'node:fs/promises'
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
  }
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
  project.provide('databaseServer', server)
  project.provide('databaseTemplate', template)
  return stop
}

async function startThrowaway(): Promise<{ server: DatabaseAddress; stop(): Promise<void> }> {
  const dataDir = await mkdtemp(join(tmpdir(), 'mailscout-test-'))
  // As root, the server runs as another user, who needs access to the folder.
  await chmod(dataDir, 0o755)
  const embedded = await startEmbeddedPostgres({
    dataDir,
    programPath: process.env.PATH,
    logger: silentLogger,
    runtime: systemRuntime,
    // Test data need not survive a power failure.
    settings: { fsync: 'off', full_page_writes: 'off', max_connections: '200' },
  })
  const stop = () => embedded.stop().then(() => rm(dataDir, { recursive: true, force: true }))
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
