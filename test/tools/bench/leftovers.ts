/** Removes what a row leaves behind when it fails or is interrupted: databases, files and its lab. */
import { chmodSync, existsSync, globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { removeLeftovers } from '../../installations/system/lab/lab.ts'
import { until } from '../../installations/system/lab/until.ts'
import { patienceMs } from '../../support/patience.ts'
import { readOrNothing, signalIfAlive } from '../../support/processes.ts'

/** The folder for a row's temporary files. Disposing of it cleans up after the row. */
export function rowFolder() {
  const path = mkdtempSync(join(tmpdir(), 'mailscout-row-'))
  // As root, a database runs as another user.
  chmodSync(path, 0o1777)
  return {
    path,
    async [Symbol.asyncDispose](): Promise<void> {
      await Promise.all(globSync(join(path, '**/postmaster.pid')).map(stopDatabase))
      rmSync(path, { recursive: true, force: true, maxRetries: 5 })
      if (process.getuid?.() === 0 && existsSync('/run/netns')) removeLeftovers()
    },
  }
}

/** A database has its own session, so only a control group, which needs root, has ended it with the row. */
async function stopDatabase(pidFile: string): Promise<void> {
  const [pid = '', dataFolder = ''] = readOrNothing(pidFile).split('\n')
  // After a kill the file stays, and another program may get that process id.
  const isRunning = () => dataFolder !== '' && readOrNothing(`/proc/${pid}/cmdline`).includes(dataFolder)
  if (isRunning()) signalIfAlive(Number(pid), 'SIGQUIT')
  await until(`the end of the database in ${dataFolder}`, () => !isRunning(), { withinMs: patienceMs })
}
