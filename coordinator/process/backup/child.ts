/** Runs `mailscout backup` in a separate process, so that its CPU and memory use do not affect alerting. */
import { execFile } from 'node:child_process'
import { constants, getPriority, setPriority } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Environment } from '../../../common/config.ts'
import { hourMs, minuteMs } from '../../../common/durations.ts'
import { markExpendable } from '../../../common/host/expendable.ts'
import type { Logger } from '../../../common/log.ts'
import type { Runtime } from '../../../common/runtime.ts'
import { repeat } from '../../helpers/background.ts'

type Options = { runtime: Runtime; logger: Logger; environment: Environment; signal: AbortSignal }

const program = join(import.meta.dirname, '../../main.ts')
const backupMsMax = 6 * hourMs

function lowerPriority(pid: number): void {
  markExpendable(pid)
  try {
    setPriority(pid, Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL))
  } catch {
    // A backup at normal priority is better than none.
  }
}

/** `check` runs every minute, and ends the backup if it throws. A hang would go unnoticed for hours. */
export async function backUpInChild(options: Options, path: string, check: () => Promise<unknown>) {
  const running = promisify(execFile)(process.execPath, [program, 'backup', path], {
    // Its output is the reason for a failure, and so must not begin with its log.
    env: { ...options.environment, LOG_LEVEL: 'error' },
    signal: options.signal,
    timeout: backupMsMax,
  })
  if (running.child.pid !== undefined) lowerPriority(running.child.pid)
  let checkError: unknown
  const stopChecking = repeat(options, 'checking the backup', minuteMs, () =>
    check().catch((error: unknown) => {
      checkError = error
      running.child.kill('SIGKILL')
    }),
  )
  await running
    .catch((error: { stderr?: string; signal?: string }) => {
      const said = error.stderr?.trim().replace(/^[A-Z_]+: /, '')
      throw checkError ?? new Error(said?.slice(0, 300) || `it was ended by ${error.signal}`)
    })
    .finally(stopChecking)
}
