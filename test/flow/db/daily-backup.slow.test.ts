/** What the host may deny a backup. Their schedule is in operations/daily-backups.slow.test.ts. */
import { execFile, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '../../support/probe/probe-parts.ts'

const source = (path: string) => JSON.stringify(join(import.meta.dirname, '../../..', path))

/** `script` gets a new folder as `folder`. Returns what it prints. */
async function runBelow(wrapper: (folder: string) => string[], script: string): Promise<string> {
  const { path, remove } = temporaryDirectory()
  onTestFinished(remove)
  const [command = '', ...args] = wrapper(path)
  const code = `const folder = ${JSON.stringify(path)}\n${script}`
  const node = [process.execPath, '--input-type=module', '--eval', code]
  return (await promisify(execFile)(command, [...args, ...node])).stdout
}

test('a backup that fails at low priority reports its own error, and the process keeps running', async () => {
  // Root could raise its priority again.
  const asUser = process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-sys_nice', '--inh-caps=-all'] : []
  const printed = await runBelow(
    () => ['nice', '-n', '11', ...asUser],
    `import { backUpInChild } from ${source('coordinator/process/backup/child.ts')}
    import { silentLogger as logger } from ${source('common/log.ts')}
    import { systemRuntime as runtime } from ${source('common/runtime.ts')}
    const { signal } = new AbortController()
    const options = { runtime, logger, signal, environment: { DATA_DIR: folder } }
    await backUpInChild(options, folder + '/file', async () => {}).catch(({ message }) => console.log(message))`,
  )
  expect(printed).toContain('has no keys')
})

test.skipIf(spawnSync('unshare', ['--mount', 'true']).status !== 0)(
  'a backup that does not fit never fills its disk, and leaves no file',
  async () => {
    const mount = 'mount -t tmpfs -o size=8m none "$0" && exec "$@"'
    const printed = await runBelow(
      (folder) => ['unshare', '--mount', 'sh', '-c', mount, folder],
      `import { randomBytes } from 'node:crypto'
      import { readdirSync, statfsSync } from 'node:fs'
      import { writeBackup } from ${source('coordinator/process/backup/file.ts')}
      let leastFree = Infinity
      async function* rows(count) {
        while (count-- > 0) {
          const { bavail, bsize } = statfsSync(folder)
          leastFree = Math.min(leastFree, bavail * bsize)
          yield { table: 't', rows: [randomBytes(50_000).toString('base64')] }
        }
      }
      const write = (name, count) => writeBackup(folder + '/' + name, { rows: rows(count) }, null)
      await write('small', 20)
      const problem = await write('large', 400).catch(({ message }) => message)
      console.log(JSON.stringify({ problem, leastFree, files: readdirSync(folder) }))`,
    )
    const { leastFree, ...outcome } = JSON.parse(printed)
    expect(outcome).toEqual({ problem: expect.stringContaining('does not fit its disk'), files: ['small'] })
    expect(leastFree).toBeGreaterThan(800_000)
  },
)
