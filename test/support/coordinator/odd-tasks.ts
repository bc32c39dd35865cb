/** Tasks that misbehave in a worker process, each after it has written something. */
import { sleep } from '../../../common/runtime.ts'
import type { TaskContext } from '../../../coordinator/flow/heavy-work.ts'

export type Oddity = 'none' | 'blocks' | 'is late' | 'eats memory' | 'throws'

export const renameLevels = ({ database, runtime, logger }: TaskContext, oddity: Oddity): Promise<number> =>
  database.system.begin(async (sql) => {
    await sql`update service_levels set name = ${oddity} where name = 'standard'`
    logger.warn({ oddity }, 'renamed')
    if (oddity === 'throws') throw new RangeError('on purpose')
    if (oddity === 'is late') await sleep(runtime, lateMs)
    const kept = []
    while (oddity === 'eats memory') kept.push(Array(1e6).fill(kept.length))
    // As deaf to signals and timers as an endless loop, without its CPU time.
    if (oddity === 'blocks') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
    return process.pid
  })

/** It includes the start of the worker, which takes seconds on a busy machine. */
export const timeoutMs = 15_000
/** Past the deadline, but before the worker is killed. */
const lateMs = timeoutMs + 1

export const oddTask = { module: import.meta.url, run: renameLevels }
