/** Processes one mailbox: list → read → classify → reply → record → remove. */
import { minuteMs, secondMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import { sleep } from '../../common/runtime.ts'
import { growingPauseMs } from '../growing-pause.ts'
import { type RespondParts, respond } from '../handle-mail.ts'
import type { AnsweredTests } from '../memory.ts'
import { dispositionOf } from './disposition.ts'
import { BackoffError, type ListedMail, type Mailbox } from './mailbox.ts'

export type AgentOptions = RespondParts & { address: string; mailbox: Mailbox; answered: AnsweredTests }

/** The next action for a message, and when it is due on the monotonic clock. */
type Work = { next: 'read' | 'remove' | 'nothing'; failures: number; dueMs: number }

const mailPauseMsMax = 5 * minuteMs
const pollPauseMsMax = minuteMs
/** After this long the mailbox is listed again, so that a new test never waits behind a backlog. */
const passMsMax = 30 * secondMs

export class Agent {
  readonly #options: AgentOptions
  #work = new Map<string, Work>()

  constructor(options: AgentOptions) {
    this.#options = options
  }

  /** Polls until stopped, and continues after any error. */
  async run(pollMs: number, stopping: AbortSignal): Promise<void> {
    const { journal, runtime } = this.#options
    let failures = 0
    let loggedError: string | null | undefined
    while (!stopping.aborted) {
      let pauseMs = pollMs
      let error: string | null = null
      try {
        await this.poll(stopping)
        failures = 0
      } catch (caught) {
        error = errorMessage(caught)
        pauseMs = caught instanceof BackoffError ? caught.restMs : growingPauseMs(++failures, pollPauseMsMax)
      }
      // An error may last for days, so log it only when it changes.
      if (error !== loggedError)
        journal(error === null ? { msg: 'reading' } : { msg: 'waiting', error, wait_s: pauseMs / secondMs })
      loggedError = error
      await sleep(runtime, pauseMs, stopping).catch(() => {})
    }
  }

  /** Returns how many messages must be retried. Throws if the mailbox cannot be listed, or asks to wait. */
  async poll(stopping?: AbortSignal): Promise<number> {
    const { mailbox, journal, runtime } = this.#options
    const listed = (await mailbox.list()).map((mail): [ListedMail, Work] => [
      mail,
      this.#work.get(mail.id) ?? { next: 'read', failures: 0, dueMs: 0 },
    ])
    this.#work = new Map(listed.map(([{ id }, work]) => [id, work]))
    const endMs = runtime.monotonicMs() + passMsMax
    let failed = 0
    for (const [mail, work] of listed) {
      if (stopping?.aborted || runtime.monotonicMs() > endMs) break
      if (runtime.monotonicMs() < work.dueMs) continue
      try {
        if (work.next === 'read') work.next = await this.#answer(mail)
        if (work.next === 'remove') await mail.remove()
        work.next = 'nothing'
      } catch (error) {
        if (error instanceof BackoffError) throw error
        failed += 1
        work.dueMs = runtime.monotonicMs() + growingPauseMs(++work.failures, mailPauseMsMax)
        journal({ msg: 'will be tried again', folder: mail.place, error: errorMessage(error) })
      }
    }
    return failed
  }

  async #answer({ read, place }: ListedMail): Promise<Work['next']> {
    const { address, config, answered, runtime } = this.#options
    const journal = (entry: object) => this.#options.journal({ ...entry, folder: place })
    const mail = await read()
    if (mail === undefined) return 'nothing'
    const readAtMs = runtime.wallMs()
    const { raw } = mail
    const receivedAtMs = Number.isNaN(mail.receivedAtMs) ? readAtMs : mail.receivedAtMs
    const disposition = dispositionOf({ raw, place, ageMs: readAtMs - receivedAtMs }, { ...config, address })
    if (disposition.action !== 'answer') {
      const { action, ...why } = disposition
      if (place !== 'sent') journal({ msg: 'ignored', ...why })
      return action === 'remove' ? 'remove' : 'nothing'
    }
    if (!answered.has(disposition.tid)) {
      const action = await respond(
        { raw, delivery: { recipients: [] }, receivedAtMs, readAtMs },
        { ...this.#options, config: { ...config, addresses: [address], localParts: [] }, journal },
      )
      if (action === 'ignore') return 'nothing'
      answered.add(disposition.tid, readAtMs)
    }
    return disposition.isOurs ? 'remove' : 'nothing'
  }
}
