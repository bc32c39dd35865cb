/**
 * All processes of a job, in a control group. A shell's `time` would miss daemons and killed processes, which
 * use most of the CPU time of a lab.
 */
import { setTimeout as pause } from 'node:timers/promises'
import {
  cpuSecondsOf,
  createCgroup,
  isEmptyCgroup,
  processesOfCgroup,
  removeCgroup,
} from '../../support/cgroup.ts'
import { signalIfAlive } from '../../support/processes.ts'

/** PostgreSQL removes its shared memory only if it may shut down. */
const shutDownMsMax = 5000
const killMsMax = 30_000

let count = 0

export class JobGroup {
  readonly #folder: string

  private constructor(folder: string) {
    this.#folder = folder
  }

  /** Undefined where this user may not make a control group, or the system has none of version 2. */
  static create(): JobGroup | undefined {
    try {
      return new JobGroup(createCgroup(`mailscout-job-${++count}`))
    } catch {
      return undefined
    }
  }

  /** The command that runs `command` in this group, with the same process id. */
  enclose(command: readonly string[]): string[] {
    return ['sh', '-c', 'echo $$ >"$0/cgroup.procs"; exec "$@"', this.#folder, ...command]
  }

  get cpuSeconds(): number {
    return cpuSecondsOf(this.#folder)
  }

  /** Ends what the job has left running. */
  async [Symbol.asyncDispose](): Promise<void> {
    const hasEnded = (await this.#end('SIGTERM', shutDownMsMax)) || (await this.#end('SIGKILL', killMsMax))
    if (hasEnded) removeCgroup(this.#folder)
    else console.error(`Processes of a job could not be ended. They are listed in ${this.#folder}.`)
  }

  async #end(signal: NodeJS.Signals, withinMs: number): Promise<boolean> {
    const deadlineMs = performance.now() + withinMs
    const signalled = new Set<number>()
    while (!isEmptyCgroup(this.#folder)) {
      if (performance.now() > deadlineMs) return false
      for (const pid of new Set(processesOfCgroup(this.#folder)).difference(signalled)) {
        signalled.add(pid)
        signalIfAlive(pid, signal)
      }
      await pause(50)
    }
    return true
  }
}
