/**
 * The probe's mail settings, which can change while it runs.
 *
 *   manifest ─► next: gets its login, certificate and inbox ─► active ─► former: until its tests have ended
 */
import { errorMessage } from '../../common/errors.ts'
import { type MailState, mailDetailMax } from '../../common/wire/probe-mail.ts'
import type { Health } from '../../common/wire/results.ts'
import type { ProbeConfig } from '../config.ts'
import type { InboxState } from '../inbox/inbox.ts'
import type { AssignmentSet } from '../link/assignments.ts'
import { placeholderAddress } from '../link/identify.ts'
import type { Identity } from '../link/identity.ts'
import type { Tester } from '../schedule/tester.ts'
import type { Sign } from '../sending/dkim-signer.ts'
import { MailSetup, type SetupOptions } from './setup.ts'
import { createSettingTable, readStoredSetting, storeSetting } from './stored-setting.ts'

type Options = SetupOptions & {
  identity: Identity
  assignments: AssignmentSet
  tester: Pick<Tester, 'useMail' | 'isRunning'>
  reportHealth: () => void
}

/** Only while something is awaited. */
const reviewMs = 250

export class ProbeMail {
  readonly #options: Options
  #active: MailSetup
  #next: MailSetup | undefined
  /** Each with the ids of the tests that began with it. */
  readonly #former = new Map<MailSetup, string[]>()
  /** What the tester was last given. */
  #inUse: { setup: MailSetup; obstacle: string | undefined } | undefined
  #writeFailure: string | undefined
  #reported = ''
  #closing: Promise<unknown> = Promise.resolve()
  #cancelReview = (): void => {}
  #endSubscription = (): void => {}

  constructor(options: Options) {
    const { config, store } = options
    this.#options = options
    createSettingTable(store.database)
    const stored = config.mailSource === 'central' ? readStoredSetting(store.database) : undefined
    this.#active = new MailSetup(options, stored ?? config.builtIn?.firstMail)
  }

  /** With the mail settings that are in effect. */
  get config(): ProbeConfig {
    return this.#active.config
  }

  /** Throws if the inbox that the host sets cannot be opened. */
  async start(): Promise<void> {
    await this.#active.start()
    this.#endSubscription = this.#options.assignments.onChange(() => this.#review())
    this.#review()
  }

  async stop(): Promise<void> {
    this.#endSubscription()
    this.#cancelReview()
    for (const setup of [this.#active, this.#next, ...this.#former.keys()]) this.#close(setup)
    await this.#closing
  }

  readonly sign: Sign = (message) => this.#active.sending.sign(message)

  heloName(): string | undefined {
    return this.#active.heloName()
  }

  /** Only the active mailbox decides, because no test that began with another can fail. */
  async search(): Promise<boolean> {
    for (const { inbox } of this.#former.keys()) void inbox.search?.()
    return (await this.#active.inbox.search?.()) ?? true
  }

  /** Of the inbox. */
  state(): InboxState {
    const state = this.#active.inbox.state()
    const detail = this.#obstacle()
    return detail === undefined ? state : { ...state, ok: false, source: null, detail }
  }

  counters(): Readonly<Record<string, number>> {
    return this.#active.inbox.counters()
  }

  health(): Pick<Health, 'mail' | 'sending' | 'return_domain_missing_s' | 'certificates'> {
    return { ...this.#active.health(), mail: this.#mailState() }
  }

  isReturnDomainGone(lastMailAgoMs: number): boolean {
    return this.#active.isReturnDomainGone(lastMailAgoMs)
  }

  #mailState(): MailState {
    const { config, identity } = this.#options
    const newest = this.#next ?? this.#active
    const address = this.#addressOf(newest)
    return {
      source: config.mailSource,
      setting_id: this.#active.setting?.id ?? null,
      has_listener: this.config.inbox?.kind === 'smtp',
      certified_address: identity.returnAddress,
      wanted_address: identity.isCertifiedFor(address) ? null : address,
      problem: (this.#writeFailure ?? newest.failure)?.slice(0, mailDetailMax) ?? null,
      host_per_hour: config.relayPerHour ?? null,
    }
  }

  #review(): void {
    const { runtime, config, identity, reportHealth } = this.#options
    this.#cancelReview()
    this.#followManifest()
    identity.want(this.#addressOf(this.#next ?? this.#active))
    try {
      this.#advance()
      this.#writeFailure = undefined
    } catch (error) {
      this.#writeFailure = `The probe cannot save its mail settings: ${errorMessage(error)}`
    }
    this.#updateTester()
    this.#closeFormer()
    // The built-in probe gets its login just after it has started, so its first report lacks the inbox.
    const isReceiving = this.#active.isOpen && (!config.builtIn || this.#active.inbox.state().ok)
    const reported = JSON.stringify([this.#mailState(), this.#obstacle(), isReceiving])
    if (reported !== this.#reported) reportHealth()
    this.#reported = reported
    const isUsable = isReceiving && identity.returnAddress === this.#addressOf(this.#active)
    if (!isUsable || this.#next !== undefined || this.#former.size > 0)
      this.#cancelReview = runtime.setTimer(reviewMs, () => this.#review())
  }

  /** A manifest without a setting changes nothing: it may have expired. */
  #followManifest(): void {
    const { config, assignments } = this.#options
    const wanted = config.mailSource === 'central' ? assignments.current().mail : undefined
    if (wanted === undefined || wanted.id === (this.#next ?? this.#active).setting?.id) return
    this.#close(this.#next)
    this.#next = wanted.id === this.#active.setting?.id ? undefined : new MailSetup(this.#options, wanted)
    void this.#next?.start()
  }

  /** Throws if the disk cannot be written. */
  #advance(): void {
    const { identity, store, logger } = this.#options
    const next = this.#next
    if (
      next?.setting &&
      next.isOpen &&
      next.inbox.state().ok &&
      identity.isCertifiedFor(this.#addressOf(next))
    ) {
      storeSetting(store, next.setting)
      this.#former.set(this.#active, [])
      this.#active = next
      this.#next = undefined
      logger.info({ return_address: next.setting.return_address }, 'the mail settings have changed')
    }
    identity.moveTo(this.#addressOf(this.#active))
  }

  #updateTester(): void {
    const before = this.#inUse
    const obstacle = this.#obstacle()
    if (before?.setup === this.#active && before.obstacle === obstacle) return
    this.#inUse = { setup: this.#active, obstacle }
    const testIds = this.#options.tester.useMail({ ...this.config, obstacle })
    if (before !== undefined && this.#former.has(before.setup)) this.#former.set(before.setup, testIds)
  }

  #closeFormer(): void {
    for (const [setup, testIds] of this.#former) {
      if (testIds.some((id) => this.#options.tester.isRunning(id))) continue
      this.#former.delete(setup)
      this.#close(setup)
    }
  }

  #close(setup: MailSetup | undefined): void {
    this.#closing = Promise.all([this.#closing, setup?.stop()])
  }

  /** Why no message can be sent with the active settings. */
  #obstacle(): string | undefined {
    const { isOpen, failure, config } = this.#active
    if (config.returnAddress === undefined) return undefined
    if (!isOpen && failure !== undefined) return failure
    // The built-in probe's coordinator is certainly running, so a test can wait the moment for the login.
    if (!isOpen && !config.builtIn)
      return "The probe is waiting for its mail account's login from the coordinator."
    if (config.returnAddress === this.#options.identity.returnAddress) return undefined
    return `The coordinator has not accepted the address ${config.returnAddress} yet: see the probe's page.`
  }

  #addressOf({ config }: MailSetup): string {
    return config.returnAddress ?? placeholderAddress(this.#options.identity.keyPair.kid)
  }
}
