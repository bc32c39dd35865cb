/**
 * `npm start`: the leftovers of a killed demo neither block the next one nor are mistaken for a running one.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { freePort } from '../../demo/free-port.ts'
import { runningDemo } from '../../demo/process.ts'

let directory: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'mailscout-trial-'))
})
afterEach(() => rmSync(directory, { recursive: true }))

test('a child process of the demo stops when the demo is gone', async () => {
  const leash = join(import.meta.dirname, '../../demo/leash.ts')
  const part = spawn(
    process.execPath,
    ['--import', leash, '-e', 'process.send("up"); setInterval(() => {}, 1000)'],
    {
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    },
  )
  await once(part, 'message')
  part.disconnect()
  const [, signal] = await once(part, 'exit')
  expect(signal).toBe('SIGTERM')
})

test('a leftover file is not taken for a running demo, even if its process id was reused', async () => {
  const file = join(directory, 'trial.pid')
  expect(await runningDemo(file)).toBeUndefined()
  for (const text of ['', 'x', '-1', '0', '999999999', String(process.pid)]) {
    writeFileSync(file, text)
    expect(await runningDemo(file)).toBeUndefined()
  }
})

test('its ports differ, and lie below those that Linux gives to other sockets', async () => {
  const ports = new Set<number>()
  for (let count = 0; count < 500; count++) ports.add(await freePort())
  expect(ports.size).toBe(500)
  expect(Math.max(...ports)).toBeLessThan(32_768)
})
