/** `serve-idle`: the CPU of `mailscout serve` and its database with nothing to do, beside that of 0.5.0. */
import { chmodSync, globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { folderOf, install } from '../../installations/upgrade/install.ts'
import { type Served, startServe } from '../../support/coordinator/served.ts'
import { withPreparedDatabase } from '../../support/database/prepared.ts'
import { readOrNothing } from '../../support/processes.ts'
import { family } from './memory.ts'
import { besideRelease, type Row } from './report.ts'
import { sized } from './size.ts'

/** By then, the worker process that checks readiness after the start has ended. */
const warmUpS = sized(180, 1)
const runS = sized(120, 1)

/** By thread. Threads and connections that end meanwhile are left out on both sides. */
const cpuMsOf = ({ pid }: Served): Map<string, number> =>
  new Map(
    family(pid)
      .flatMap((one) => globSync(`/proc/${one}/task/*/schedstat`))
      .map((path) => [path, Number(readOrNothing(path).split(' ')[0]) / 1e6]),
  )

async function cpuMsPerSecond(served: Served): Promise<number> {
  const before = cpuMsOf(served)
  await pause(runS * 1000)
  const used = [...cpuMsOf(served)].map(([path, ms]) => Math.max(0, ms - (before.get(path) ?? 0)))
  return used.reduce((sum, ms) => sum + ms, 0) / runS
}

export async function benchServeIdle(): Promise<Row> {
  install('0.5')
  const folder = mkdtempSync(join(tmpdir(), 'mailscout-bench-'))
  chmodSync(folder, 0o755)
  const started: Served[] = []
  try {
    const settings = { MAILSCOUT_BACKUP_KEEP: '0' }
    const released = join(folderOf('0.5'), 'bin/cli.ts')
    started.push(await startServe({ ...settings, DATA_DIR: withPreparedDatabase(join(folder, 'ours')) }))
    started.push(await startServe({ ...settings, DATA_DIR: join(folder, 'released') }, released))
    await pause(warmUpS * 1000)
    const [ours = 0, floor = 0] = await Promise.all(started.map(cpuMsPerSecond))
    return besideRelease('serve-idle', ours, floor, 1 / 3, 'ms a second')
  } finally {
    await Promise.all(started.map((served) => served.stop()))
    rmSync(folder, { recursive: true, force: true })
  }
}
