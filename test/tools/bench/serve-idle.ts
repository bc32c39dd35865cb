/** `serve-idle`: the CPU of `mailscout serve` and its database with nothing to do. */
import { globSync, rmSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { type Served, startServe } from '../../support/coordinator/served.ts'
import { openFolder } from '../../support/damage.ts'
import { withPreparedDatabase } from '../../support/database/prepared.ts'
import { readOrNothing } from '../../support/processes.ts'
import { family } from './memory.ts'
import { againstGoal, type Row } from './report.ts'
import { sized } from './size.ts'

/** By then, the worker process that checks readiness after the start has ended. */
const warmUpS = sized(180, 1)
const runS = sized(120, 1)

/** By thread. Threads and connections that end meanwhile are left out. */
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
  await using cleanUp = new AsyncDisposableStack()
  const folder = cleanUp.adopt(openFolder(), (path) => rmSync(path, { recursive: true, force: true }))
  const served = await startServe({ MAILSCOUT_BACKUP_KEEP: '0', DATA_DIR: withPreparedDatabase(folder) })
  cleanUp.defer(async () => void (await served.stop()))
  await pause(warmUpS * 1000)
  return againstGoal('serve-idle', await cpuMsPerSecond(served), 30, 'ms a second', 'of CPU time')
}
