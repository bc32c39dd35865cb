/** A separate, migrated database for each test file. For tests under test/flow and test/e2e. */
import { inject } from 'vitest'
import { silentLogger } from '../../../common/log.ts'
import { systemRuntime } from '../../../common/runtime.ts'
import {
  connectionsMin,
  defaultPoolSizes,
  poolSizesWithin,
} from '../../../coordinator/core/operations/connection-budget.ts'
import { connect, type DatabaseAddress, type SqlPool } from '../../../coordinator/store/db/connection.ts'
import { type Database, openPrepared } from '../../../coordinator/store/db/database.ts'
import { byLevel } from '../thorough.ts'
import { adminSession, inDatabase } from './address.ts'

export type TestDatabase = {
  readonly database: Database
  /** A connection that row-level security does not limit, to prepare data or to look at them from outside. */
  readonly admin: SqlPool
  /** For a second coordinator, or another process. */
  readonly address: DatabaseAddress
  /** Call it in `afterAll`: closes the connections and drops the database. */
  drop(): Promise<void>
}

let count = 0

export async function freshDatabase(): Promise<TestDatabase> {
  const empty = await emptyDatabase(inject('databaseTemplate'))
  const database = openCopy(empty.address)
  return {
    ...empty,
    database,
    async drop() {
      await database.close()
      await empty.drop()
    },
  }
}

/** Each connection prepares and plans every statement again, so the gate has the fewest that are supported. */
const poolSizes = byLevel({ gate: poolSizesWithin(connectionsMin(false), false), all: defaultPoolSizes })

/** Opens a copy of the template, which needs none of the preparations of a start. */
export const openCopy = (address: DatabaseAddress): Database =>
  openPrepared({ address, logger: silentLogger, runtime: systemRuntime, poolSizes }, inject('databaseRole'))

/** A database without our tables, or with those of `template`, for tests of the preparation itself. */
export async function emptyDatabase(
  template = 'template0',
  options = '',
): Promise<Omit<TestDatabase, 'database'>> {
  const server = inject('databaseServer')
  const name = `mailscout_test_${process.pid}_${++count}`
  const maker = connect(server, adminSession)
  // Twice as fast as the default, which writes every page to the log.
  await maker.unsafe(`create database ${name} template ${template} strategy file_copy ${options}`)
  const address = inDatabase(server, name)
  const admin = connect(address, adminSession)
  return {
    admin,
    address,
    async drop() {
      await admin.end({ timeout: 1 })
      await maker.unsafe(`drop database if exists ${name} with (force)`)
      await maker.end({ timeout: 1 })
    },
  }
}

/** Every row of every table as text, to look for what must not be there. */
export async function everyRow(admin: SqlPool): Promise<string> {
  const tables = await admin<{ name: string }[]>`
    select relname::text as name from pg_class where relnamespace = 'public'::regnamespace and relkind = 'r'`
  const texts = await Promise.all(
    tables.map(async ({ name }) => {
      const rows = await admin<{ row: string }[]>`select t::text as row from ${admin(name)} t`
      return rows.map(({ row }) => row).join('\n')
    }),
  )
  return texts.join('\n')
}
