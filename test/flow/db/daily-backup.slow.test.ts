import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger as logger } from '../../../common/log.ts'
import { DailyBackup } from '../../../coordinator/process/backup/daily.ts'
import { fastRuntime } from '../../support/fast-runtime.ts'

const source = (path: string) => JSON.stringify(join(import.meta.dirname, '../../..', path))

test('a backup that fails at low priority reports its own error, and the process keeps running', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-nice-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const script = `
    import { DailyBackup } from ${source('coordinator/process/backup/daily.ts')}
    import { silentLogger as logger } from ${source('common/log.ts')}
    import { systemRuntime as runtime } from ${source('common/runtime.ts')}
    const folder = process.argv[1]
    const daily = new DailyBackup({ folder, keep: 2 }, { runtime, logger, environment: { DATA_DIR: folder } })
    await daily.makeIfDue().catch(() => {})
    console.log(daily.status.problem)`
  // Root could raise its priority again.
  const asUser = process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-sys_nice', '--inh-caps=-all'] : []
  const node = [process.execPath, '--input-type=module', '--eval', script, folder]
  const { stdout } = await promisify(execFile)('nice', ['-n', '11', ...asUser, ...node])
  expect(stdout).toContain('has no keys')
})

test('a backup that hangs is ended when its folder stops working', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-gone-'))
  const hang = `import { rmdirSync } from 'node:fs'
    rmdirSync(${JSON.stringify(folder)})
    await new Promise(() => setInterval(() => {}, 1000))`
  const environment = { NODE_OPTIONS: `--import="data:text/javascript,${encodeURIComponent(hang)}"` }
  const daily = new DailyBackup(
    { folder, keep: 2, passphrase: null },
    { runtime: fastRuntime(600), logger, environment },
  )
  await expect(daily.makeIfDue()).rejects.toThrow('ENOENT')
  expect(daily.status.problem).toContain(folder)
})
