/** One process of probe-program.ts, as the coordinator sees it. It is ended if it hangs. */

import { type ChildProcess, fork } from 'node:child_process'
import { join } from 'node:path'
import { errorMessage } from '../../common/errors.ts'
import { readCpuWaitMs, watchForHangs } from '../../common/host/hangs.ts'
import { probeFlags } from '../../common/host/probe-flags.ts'
import type { AccessTokens } from '../../common/oauth.ts'
import { systemRuntime as runtime } from '../../common/runtime.ts'
import { Calls, type Message } from './calls.ts'
import type { OfCoordinator, OfProbe } from './probe-calls.ts'

/** Some system calls cannot even be killed. The next process must not wait for that. */
const exitMsMax = 5_000

export class ProbeProcess {
  readonly calls: Calls<OfProbe>
  /** Resolves with the reason. */
  readonly ended: Promise<string>
  tokens: AccessTokens | undefined
  readonly #child: ChildProcess
  readonly #exit = Promise.withResolvers<void>()
  #reason: string | null = null
  #beats = 0

  constructor() {
    const child = fork(join(import.meta.dirname, './probe-program.ts'), {
      execArgv: probeFlags,
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    })
    this.#child = child
    // A message to a process that has just ended is lost, and its call fails with the exit.
    this.calls = new Calls(this.#offered(), (message) => child.send(message, () => {}))
    child.on('message', (message: Message) => void this.calls.receive(message))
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
      this.calls.end(reason)
      return reason
    })
  }

  get isUsable(): boolean {
    return this.#reason === null
  }

  kill(reason: string): void {
    if (this.#reason !== null) return
    this.#reason = reason
    this.#child.kill('SIGKILL')
    void this.ended.then(runtime.setTimer(exitMsMax, this.#exit.resolve))
  }

  #offered(): OfCoordinator {
    return {
      beat: async () => {
        this.#beats += 1
      },
      fail: async (reason) => this.kill(reason),
      token: async () => {
        if (this.tokens === undefined) throw new Error('The account does not use OAuth')
        const { text, renewAtMs } = await this.tokens.current()
        return { text, renewInMs: renewAtMs - runtime.monotonicMs() }
      },
      forgetToken: async () => this.tokens?.forget(),
    }
  }
}
