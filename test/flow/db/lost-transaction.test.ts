import { expect, onTestFinished, test } from 'vitest'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { freshDatabase } from '../../support/database/database.ts'

// A synchronous throw inside `Promise.all([…])` would leave the rejection of an earlier element unhandled,
// which ends the process.
test('a statement on a lost transaction fails when it is awaited, not when it is written', async () => {
  const { database, admin, drop } = await freshDatabase()
  onTestFinished(drop)
  const opened = Promise.withResolvers<{ sql: Sql; pid: number }>()
  const transaction = database.system.begin(async (sql) => {
    const [{ pid }] = await sql<[{ pid: number }]>`select pg_backend_pid() as pid`
    opened.resolve({ sql, pid })
    await new Promise(() => {})
  })
  const { sql, pid } = await opened.promise
  await Promise.all([expect(transaction).rejects.toThrow(), admin`select pg_terminate_backend(${pid})`])
  const statement = sql`select ${sql`1`}`
  await expect(statement).rejects.toThrow('this transaction lost its connection')
  expect(await database.system.begin((next) => next`select`)).toHaveLength(1)
})
