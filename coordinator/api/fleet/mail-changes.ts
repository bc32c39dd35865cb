/** Tries a probe's mail settings on that probe, and saves them only after a pass. */

import type { FastifyReply, FastifyRequest } from 'fastify'
import { MailscoutError } from '../../../common/errors.ts'
import { sleep } from '../../../common/runtime.ts'
import type { MailTrial } from '../../../common/wire/probe-mail.ts'
import type { ProbeMail, ProbeMailSetting, ProbeMailTest } from '../../contract/fleet/probe-mail.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import { tryAccount } from '../../flow/mailboxes/try-account.ts'
import type { Actor } from '../../manage/actor.ts'
import { found, RequestError } from '../../manage/errors.ts'
import {
  readSavedMail,
  requireUnusedMailbox,
  saveMail,
  startMailTrial,
} from '../../manage/fleet/probe-mail.ts'
import { type Mail, noMail, readMail, toBuiltInAccount } from '../../manage/fleet/read-probe-mail.ts'
import { saveMailAccount } from '../../manage/settings/mail-account.ts'
import { forwardAccountOf } from '../../settings/forward-mailbox.ts'
import type { MailAccount } from '../../settings/mail-account.ts'
import { deleteMailTrial } from '../../store/fleet/probe-mail.ts'
import { findProbe, type ProbeRow } from '../../store/fleet/probes.ts'
import { findRequest } from '../../store/fleet/requests.ts'
import { change } from '../change.ts'
import type { ApiContext } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { testSavedMailbox } from '../settings/forward-mailbox.ts'
import { RecentPasses } from '../settings/recent-passes.ts'
import { awaitBuiltInProbe, canBuiltInProbeTest } from './built-in-probe.ts'
import { addressOf, isRootKeyOffline, offlineRootKey, sourceOf } from './probe-mail-view.ts'

type Call = { request: FastifyRequest; reply: FastifyReply }

const pollMs = 200
const nothingToTry: MailTrial = { ok: true, steps: [] }

const whyFixed: Partial<Record<ProbeMail['source'], string>> = {
  host:
    "This probe's mail is set on its host: change it there, or remove MAILSCOUT_RETURN_ADDRESS, " +
    'MAILSCOUT_INBOX and MAILSCOUT_RELAY',
  unknown: 'This probe has not connected yet, or is retired',
}

const fieldOfStep = {
  mailbox: 'imap',
  listener: 'method',
  mx: 'address',
  port_25: 'method',
  relay: 'smtp',
  delivery: 'address',
}

const stillRunning = () => new RateLimited("Another test of this probe's mail is still running", 10)

function requirePass({ ok, steps }: MailTrial): void {
  if (ok) return
  const failed = steps.filter((step) => !step.ok)
  throw new RequestError(
    failed.map(({ name, detail }) => ({ field: fieldOfStep[name], message: `failed the test: ${detail}` })),
  )
}

export class MailChanges {
  readonly #context: ApiContext
  readonly #passes: RecentPasses<MailTrial>
  #isTryingHere = false

  constructor(context: ApiContext) {
    this.#context = context
    this.#passes = new RecentPasses(context.runtime)
  }

  /** Throws unless this probe may have these settings. */
  async read(probeId: string, typed: ProbeMailSetting): Promise<Mail> {
    const reading = { ...this.#context, sql: this.#context.database.system }
    const probe = await this.#probe(probeId)
    const refusal = whyFixed[sourceOf(this.#context, probe)]
    if (refusal !== undefined) throw new MailscoutError('CONFLICT', refusal)
    const mail = readMail(typed, await readSavedMail(reading, probeId))
    this.#requireCertifiable(probe, mail)
    await requireUnusedMailbox(reading, probeId, mail.plan)
    // Throws for settings that cannot be stored as its account.
    if (probeId === builtInProbeId) toBuiltInAccount(mail)
    return mail
  }

  async test(actor: Actor, probeId: string, mail: Mail): Promise<MailTrial> {
    const result = await this.#try(actor, probeId, mail)
    this.#passes.note(probeId, mail, result)
    return result
  }

  /** Throws unless the settings pass a test. */
  async save(call: Call, probeId: string, mail: Mail): Promise<ProbeMailTest> {
    const result = this.#passes.take(probeId, mail) ?? (await this.#try(call.request.identity, probeId, mail))
    requirePass(result)
    await this.store(call, probeId, mail)
    if (probeId !== builtInProbeId) return result
    // The next request may be a discovery, whose proposals depend on whether the probe can send mail.
    await awaitBuiltInProbe(this.#context, () => this.#hasBuiltInSwitched())
    const { stored } = this.#context.settings
    const mailbox = stored.forward_mailbox === null ? forwardAccountOf(stored) : null
    if (mailbox === null) return result
    return { ...result, plus_address: await testSavedMailbox(this.#context, mailbox) }
  }

  /** Also while the host's setting wins, so that an unused password need not stay. */
  async remove(call: Call, probeId: string): Promise<void> {
    const probe = await this.#probe(probeId)
    if (whyFixed[sourceOf(this.#context, probe)] === undefined) this.#requireCertifiable(probe, noMail)
    await this.store(call, probeId, noMail)
  }

  /** Without a test. */
  async store(call: Call, probeId: string, mail: Mail): Promise<void> {
    const { identity } = call.request
    if (probeId !== builtInProbeId)
      return await change(this.#context, call, (tx) => saveMail(tx, identity, probeId, mail))
    await change(this.#context, call, (tx) => saveMailAccount(tx, identity, toBuiltInAccount(mail)))
    await this.#context.settings.load(this.#context.database.system)
  }

  async #hasBuiltInSwitched(): Promise<boolean> {
    const { health } = await this.#probe(builtInProbeId)
    return health?.mail?.setting_id === this.#context.settings.builtInMail.id
  }

  async #probe(id: string): Promise<ProbeRow> {
    return found(await findProbe(this.#context.database.system, id), 'probe')
  }

  #requireCertifiable(probe: ProbeRow, { plan }: Mail): void {
    if (isRootKeyOffline(this.#context) && plan.return_address !== addressOf(probe))
      throw new MailscoutError(
        'CONFLICT',
        `${offlineRootKey}: keep the address, or put the key back for this change`,
      )
  }

  async #try(actor: Actor, probeId: string, mail: Mail): Promise<MailTrial> {
    if (mail.plan.return_address === null) return nothingToTry
    const account = probeId === builtInProbeId ? toBuiltInAccount(mail) : null
    if (account !== null && !(await canBuiltInProbeTest(this.#context))) return await this.#tryHere(account)
    const { system } = this.#context.database
    const started = await system.begin((sql) =>
      startMailTrial({ ...this.#context, sql }, actor, probeId, mail),
    )
    if (started === null) throw stillRunning()
    try {
      return await this.#resultOf(probeId, started.requestId)
    } finally {
      await deleteMailTrial(system, started.settingId)
    }
  }

  /** One test at a time, because providers lock an account after a few wrong passwords. */
  async #tryHere(account: MailAccount): Promise<MailTrial> {
    if (this.#isTryingHere) throw stillRunning()
    this.#isTryingHere = true
    return await tryAccount(this.#context, account).finally(() => {
      this.#isTryingHere = false
    })
  }

  /** Polls, because another coordinator may hold the probe's session. */
  async #resultOf(probeId: string, requestId: string): Promise<MailTrial> {
    const { database, runtime } = this.#context
    for (;;) {
      await sleep(runtime, pollMs)
      const request = await findRequest(database.system, probeId, 'mail_trial')
      if (request?.id !== requestId)
        throw new MailscoutError('CONFLICT', 'Another test has replaced this one')
      if (request.result !== null) return request.result
      if (!request.is_running)
        throw new MailscoutError('CONFLICT', request.error ?? 'The probe did not answer in time: try again')
    }
  }
}
