/** In the package, code still finds its programs, its workers' tasks and its files by their paths. */
import { execFile } from 'node:child_process'
import { cpSync, existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { declareCommands } from '../../../bin/commands.ts'
import { serverFiles } from '../../../scripts/build-dependencies.ts'
import { buildPrograms } from '../../../scripts/build-programs.ts'
import { checkout } from '../../support/checkout.ts'

const lib = mkdtempSync(join(tmpdir(), 'mailscout-bundled-'))

beforeAll(async () => {
  for (const file of serverFiles) if (!file.endsWith('.ts')) cpSync(join(checkout, file), join(lib, file))
  symlinkSync(join(checkout, 'node_modules'), join(lib, 'node_modules'))
  await buildPrograms(lib)
})
afterAll(() => rmSync(lib, { recursive: true }))

test('every command has its program', () => {
  const programs = Object.values(declareCommands([])).map(({ program }) => program)
  const sources = programs.filter((program) => program.endsWith('.ts'))
  expect(sources).toContain('bin/serve.ts')
  expect(sources.filter((program) => !existsSync(join(lib, program.replace(/ts$/, 'js'))))).toEqual([])
})

test("a task's module can be imported by its URL, and exports the task's function", async () => {
  const script = `
    const { requestTask } = await import('./coordinator/api/heavy-routes.js')
    const { engineTask } = await import('./coordinator/flow/alerting/engine.js')
    for (const { module, run } of [requestTask, engineTask])
      console.log(module, Object.values(await import(module)).includes(run))`
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], {
    cwd: lib,
  })
  expect(stdout).toMatch(/\/coordinator\/api\/heavy-routes\.js true\n.*\/flow\/alerting\/engine\.js true\n$/)
})
