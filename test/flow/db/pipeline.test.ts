/** Statements share a connection without waiting for each other, and each gets its own answer. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { connect, type Sql } from '../../../coordinator/store/db/connection.ts'
import { emptyDatabase } from '../../support/database/database.ts'

let own: Awaited<ReturnType<typeof emptyDatabase>>
beforeAll(async () => {
  own = await emptyDatabase()
})
afterAll(async () => await own?.drop())

const echo = (sql: Sql, text: unknown) => sql`select ${text as string}::text as value`
const time = (sql: Sql, ms: number) => sql`select ${ms}::timestamptz as value`
const failsLate = (sql: Sql) => sql`select 1 / n as value from generate_series(2, 0, -1) n`

test.each([
  ['an undefined parameter', (sql: Sql) => echo(sql, undefined), 'UNDEFINED_VALUE'],
  ['a parameter that cannot be converted', (sql: Sql) => time(sql, Number.NaN), 'A time is a number'],
  ['an error on the server', (sql: Sql) => echo(sql, 'a\0b'), 'invalid byte sequence'],
  ['an error after its first rows', failsLate, 'division by zero'],
])('a statement with %s fails alone', async (_what, faulty, message) => {
  const pool = connect(own.address, { connectionsMax: 1, name: 'piped', statementMsMax: 0, lockMsMax: 0 })
  onTestFinished(() => pool.end({ timeout: 1 }))
  // Only statements that are already prepared are pipelined.
  await echo(pool, 'prepared')
  await time(pool, 0)
  const statements = [echo(pool, 'first'), faulty(pool), echo(pool, 'third'), echo(pool, 'fourth')]
  const answers = statements.map((statement) => statement.then(([row]) => row?.value, String))
  expect(await answers[0]).toBe('first')
  expect(await Promise.all(answers)).toEqual(['first', expect.stringContaining(message), 'third', 'fourth'])
})

test.each([
  ['a statement', (sql: Sql) => sql`select generate_series(1, 2) as n`],
  ['a statement given as text', (sql: Sql) => sql.unsafe('select generate_series(1, 2) as n')],
])('after an error that followed some rows, %s gets exactly its own', async (_what, read) => {
  const pool = connect(own.address, { connectionsMax: 1, name: 'after', statementMsMax: 0, lockMsMax: 0 })
  onTestFinished(() => pool.end({ timeout: 1 }))
  await expect(failsLate(pool)).rejects.toThrow('division by zero')
  expect([...(await read(pool))]).toEqual([{ n: 1 }, { n: 2 }])
  await expect(pool.begin(failsLate)).rejects.toThrow('division by zero')
  expect([...(await read(pool))]).toEqual([{ n: 1 }, { n: 2 }])
  await expect(failsLate(pool)).rejects.toThrow('division by zero')
  expect([...(await pool.begin(read))]).toEqual([{ n: 1 }, { n: 2 }])
})
