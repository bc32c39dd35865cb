/** The tools that developers run start nothing by accident, and leave nothing behind. */

import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, globSync, mkdtempDisposableSync, readdirSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkout } from '../../support/checkout.ts'
import { patienceMs } from '../../support/patience.ts'
import { readOrNothing } from '../../support/processes.ts'

// `paused` passes its arguments on to another command.
const tools = globSync('test/{sim,installations/*,tools/*}/main.ts', { cwd: checkout }).filter(
  (file) => !file.includes('paused'),
)

const run = (...args: string[]) =>
  spawnSync(process.execPath, args, { cwd: checkout, encoding: 'utf8', timeout: patienceMs })

test.each(tools)('%s refuses an unknown option with its usage', (tool) => {
  expect(run(tool, '--tinny')).toMatchObject({
    status: 2,
    stdout: '',
    stderr: expect.stringMatching(/^Unknown option '--tinny'.*\n\nUsage/),
  })
})

test('the benchmark only prints its usage for --help, and for a row that it does not have', () => {
  const usage = expect.stringContaining('Usage: npm run bench')
  expect(run('test/tools/bench/main.ts', 'ingest', '--help')).toMatchObject({ status: 0, stdout: usage })
  expect(run('test/tools/bench/main.ts', 'ingest', 'ingets')).toMatchObject({
    status: 2,
    stdout: '',
    stderr: usage,
  })
})

test('an interrupted benchmark stops its database, and removes its files', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'mailscout-bench-'))
  chmodSync(folder.path, 0o755)
  const bench = spawn(process.execPath, ['test/tools/bench/main.ts', 'ingest'], {
    cwd: checkout,
    env: { PATH: process.env.PATH, NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE, TMPDIR: folder.path },
    stdio: 'ignore',
  })
  const exit = once(bench, 'exit')
  const servers = () =>
    globSync(join(folder.path, '**/postmaster.pid'))
      .map(readOrNothing)
      .filter((text) => text.includes('ready'))
      .map((text) => Number.parseInt(text, 10))
  let pids: number[]
  try {
    await expect.poll(servers, { timeout: patienceMs }).not.toEqual([])
    pids = servers()
  } finally {
    bench.kill('SIGINT')
  }
  expect(await exit).toEqual([130, null])
  expect(pids.map((pid) => readOrNothing(`/proc/${pid}/cmdline`))).toEqual([''])
  expect(readdirSync(folder.path)).toEqual([])
})
