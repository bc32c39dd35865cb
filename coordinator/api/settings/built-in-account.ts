/** Tests and saves the built-in probe's mail account, for the settings and for the probe's own page. */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { MailscoutError } from '../../../common/errors.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import { RequestError } from '../../manage/errors.ts'
import { saveMailAccount } from '../../manage/settings/mail-account.ts'
import type { AccountTest, ProbeHost } from '../../process/built-in/host.ts'
import { forwardAccountOf } from '../../settings/forward-mailbox.ts'
import type { MailAccount } from '../../settings/mail-account.ts'
import { change } from '../change.ts'
import type { ApiContext } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { testSavedMailbox } from './forward-mailbox.ts'
import { RecentPasses } from './recent-passes.ts'

export type Call = { request: FastifyRequest; reply: FastifyReply }

const fieldOfStep = {
  mailbox: 'imap',
  listener: 'method',
  mx: 'address',
  port_25: 'method',
  relay: 'smtp',
  delivery: 'address',
}
type Step = { name: keyof typeof fieldOfStep; ok: boolean; detail: string }

export function requirePass({ ok, steps }: { ok: boolean; steps: Step[] }): void {
  if (ok) return
  const failed = steps.filter((step) => !step.ok)
  throw new RequestError(
    failed.map(({ name, detail }) => ({ field: fieldOfStep[name], message: `failed the test: ${detail}` })),
  )
}

export class BuiltInAccount {
  readonly #context: ApiContext
  readonly #passes: RecentPasses<AccountTest>
  #isTesting = false

  constructor(context: ApiContext) {
    this.#context = context
    this.#passes = new RecentPasses(context.runtime)
  }

  async test(account: MailAccount): Promise<AccountTest> {
    const result = await this.#run(account)
    this.#passes.note(builtInProbeId, account, result)
    return result
  }

  /** Throws unless it passes a test. */
  async save(call: Call, account: MailAccount) {
    const result = this.#passes.take(builtInProbeId, account) ?? (await this.#run(account))
    requirePass(result)
    await this.#store(call, account)
    const { stored } = this.#context.settings
    const mailbox = stored.forward_mailbox === null ? forwardAccountOf(stored) : null
    return mailbox === null
      ? result
      : { ...result, plus_address: await testSavedMailbox(this.#context, mailbox) }
  }

  remove(call: Call): Promise<void> {
    return this.#store(call, null)
  }

  async #run(account: MailAccount): Promise<AccountTest> {
    const host = this.#host()
    // Each test uses a process, and providers lock an account after a few wrong passwords.
    if (this.#isTesting) throw new RateLimited('Another test of the account is still running', 10)
    this.#isTesting = true
    return await host.testAccount(account, this.#context.settings.tokensOf(account)).finally(() => {
      this.#isTesting = false
    })
  }

  async #store(call: Call, account: MailAccount | null): Promise<void> {
    const { settings, database } = this.#context
    await change(this.#context, call, (tx) => saveMailAccount(tx, call.request.identity, account))
    await settings.load(database.system)
  }

  #host(): ProbeHost {
    const { builtIn } = this.#context.setup
    if (builtIn === undefined)
      throw new MailscoutError(
        'CONFLICT',
        'Only "mailscout serve" has a built-in probe. Give other probes an account on their own pages',
      )
    const { mailVariable } = builtIn.host
    if (mailVariable === null) return builtIn.host
    throw new MailscoutError(
      'CONFLICT',
      `The built-in probe's mail is set by ${mailVariable}: change it there, or remove that variable`,
    )
  }
}
