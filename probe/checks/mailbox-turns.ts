/**
 * Serializes this probe's sessions on each mailbox, because a POP3 session locks it. Two monitors of one
 * account would otherwise lock each other out. The coordinator staggers the jobs of different locations.
 */
import type { Runtime } from '../../common/runtime.ts'

export type MailboxAddress = { host: string; port: number; user: string }

export class MailboxTurns {
  readonly #runtime: Pick<Runtime, 'setTimer'>
  /** Per mailbox, a promise that resolves when the last queued session ends. */
  readonly #last = new Map<string, Promise<unknown>>()

  constructor(runtime: Pick<Runtime, 'setTimer'>) {
    this.#runtime = runtime
  }

  /** Waits at most `waitMsMax`: a session that hangs must not use up the time of the next. */
  async run<T>(
    { host, port, user }: MailboxAddress,
    waitMsMax: number,
    session: () => Promise<T>,
  ): Promise<T> {
    const key = `${host} ${port} ${user}`.toLowerCase()
    const before = this.#last.get(key)
    const result = before === undefined ? session() : this.#after(before, waitMsMax).then(session)
    const ended = result.catch(() => {})
    this.#last.set(key, ended)
    try {
      return await result
    } finally {
      if (this.#last.get(key) === ended) this.#last.delete(key)
    }
  }

  #after(before: Promise<unknown>, waitMsMax: number): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#runtime.setTimer(waitMsMax, resolve)
      void before.then(() => {
        cancel()
        resolve()
      })
    })
  }
}
