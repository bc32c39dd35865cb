/** The thread that parses rows also sends alerts, so a large result must be cheap and leave it turns. */

import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { promisify } from 'node:util'
import { expect, inject, onTestFinished, test } from 'vitest'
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

// In a process of its own, because V8 stops making new shapes once earlier tests have made too many.
test('wide rows are no hash tables', async () => {
  const script = join(import.meta.dirname, '../../support/database/row-shape-child.ts')
  const args = ['--allow-natives-syntax', script, JSON.stringify(inject('databaseServer'))]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  const fast = { columns: 30, isFast: true }
  expect(JSON.parse(stdout)).toEqual({ alone: fast, inTransaction: fast })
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
