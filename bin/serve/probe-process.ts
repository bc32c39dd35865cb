/** One process of probe-program.ts, as the coordinator sees it. It is ended if it hangs. */

import { type ChildProcess, fork } from 'node:child_process'
import { join } from 'node:path'
import { errorMessage } from '../../common/errors.ts'
import { readCpuWaitMs, watchForHangs } from '../../common/host/hangs.ts'
import { probeFlags } from '../../common/host/probe-flags.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import type { Call, FromProbe, OfProbe } from './probe-calls.ts'

/** Some system calls cannot even be killed. The next process must not wait for that. */
const exitMsMax = 5_000

export class ProbeProcess {
  /** Resolves with the reason. */
  readonly ended: Promise<string>
  readonly #child: ChildProcess
  readonly #exit = Promise.withResolvers<void>()
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>()
  #calls = 0
  #reason: string | null = null
  #beats = 0

  constructor() {
    const child = fork(join(import.meta.dirname, './probe-program.ts'), {
      execArgv: probeFlags,
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    })
    this.#child = child
    child.on('message', (message: FromProbe) => this.#receive(message))
    child.on('error', (error) => this.kill(errorMessage(error)))
    child.on('exit', (_code, signal) => {
      this.#reason ??= signal === null ? 'it ended unexpectedly' : `it was ended by ${signal}`
      this.#exit.resolve()
    })
    const watched = { beats: () => this.#beats, cpuWaitMs: () => readCpuWaitMs(child.pid ?? 0) }
    const stopWatching = watchForHangs(runtime, watched, () => this.kill('it hung for a minute'))
    const killOnExit = () => child.kill('SIGKILL')
    process.on('exit', killOnExit)
    this.ended = this.#exit.promise.then(() => {
      const reason = this.#reason ?? ''
      stopWatching()
      process.off('exit', killOnExit)
      for (const { reject } of this.#waiting.values()) reject(new Error(reason))
      return reason
    })
  }

  get isUsable(): boolean {
    return this.#reason === null
  }

  /** A call to a process that has just ended is lost, and fails with the exit. */
  call<Name extends keyof OfProbe>(name: Name, ...args: Parameters<OfProbe[Name]>) {
    const answer = Promise.withResolvers<unknown>()
    this.#calls += 1
    if (this.#reason !== null) answer.reject(new Error(this.#reason))
    else this.#waiting.set(this.#calls, answer)
    this.#child.send({ id: this.#calls, name, args } satisfies Call, () => {})
    return answer.promise as ReturnType<OfProbe[Name]>
  }

  kill(reason: string): void {
    if (this.#reason !== null) return
    this.#reason = reason
    this.#child.kill('SIGKILL')
    void this.ended.then(runtime.setTimer(exitMsMax, this.#exit.resolve))
  }

  #receive(message: FromProbe): void {
    if (message.type === 'beat') this.#beats += 1
    else if (message.type === 'fail') this.kill(message.reason)
    else {
      const { id, value, failure } = message
      if (failure === undefined) this.#waiting.get(id)?.resolve(value)
      else this.#waiting.get(id)?.reject(new Error(failure))
      this.#waiting.delete(id)
    }
  }
}
