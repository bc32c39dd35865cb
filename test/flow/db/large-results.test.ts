/** The thread that parses rows also sends alerts, so a large result must be cheap and leave it turns. */
import { once } from 'node:events'
import { PassThrough } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInThisContext } from 'node:vm'
import { expect, onTestFinished, test } from 'vitest'
import type { Sql } from '../../../coordinator/store/db/connection.ts'
import { bytesPerTurn, readInTurns } from '../../../coordinator/store/db/driver/dial/read-in-turns.ts'
import { freshDatabase } from '../../support/database/database.ts'

test('only a part of a large result is parsed in one turn of the event loop', async () => {
  const own = await freshDatabase()
  onTestFinished(own.drop)
  const rowBytes = 64
  const rowsInTurns = [0]
  let next = setImmediate(function eachTurn() {
    rowsInTurns.push(0)
    next = setImmediate(eachTurn)
  })
  onTestFinished(() => clearImmediate(next))
  await own.admin`select repeat('x', ${rowBytes}::int) from generate_series(1, 100000)`.forEach(() => {
    rowsInTurns.push((rowsInTurns.pop() ?? 0) + 1)
  })
  expect(rowsInTurns.reduce((sum, rows) => sum + rows)).toBe(100_000)
  expect(rowsInTurns.reduce((most, rows) => Math.max(most, rows)) * rowBytes).toBeLessThan(4 * bytesPerTurn)
})

test.each(['alone', 'in a transaction'])('wide rows are no hash tables, with a statement %s', async (how) => {
  const own = await freshDatabase()
  onTestFinished(own.drop)
  setFlagsFromString('--allow-natives-syntax')
  const isFast: (row: unknown) => boolean = runInThisContext('(row) => %HasFastProperties(row)')
  const columns = Array.from({ length: 30 }, (_, n) => `${n} as "${how} ${n}"`).join()
  const twice = async (sql: Sql) => {
    await sql`select ${sql.unsafe(columns)}`
    return await sql`select ${sql.unsafe(columns)}`
  }
  const [row] = await (how === 'alone' ? twice(own.admin) : own.admin.begin(twice))
  expect(Object.keys(row ?? {})).toHaveLength(30)
  expect(isFast(row)).toBe(true)
})

test('a socket that its reader has paused stays paused', async () => {
  const socket = new PassThrough()
  socket.on('data', () => socket.pause())
  readInTurns(socket)
  const received = once(socket, 'data')
  socket.write(Buffer.alloc(bytesPerTurn))
  await received
  await nextTurn()
  expect(socket.isPaused()).toBe(true)
})
