/** What runs for one set of mail settings: the inbox, the DKIM signer and the watch on the return domain. */
import { CertificateWatch, type WatchedServer } from '../../common/certificate-watch.ts'
import { secondMs } from '../../common/durations.ts'
import { errorMessage, isMailscoutError, MailscoutError } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import { type Runtime, sleep } from '../../common/runtime.ts'
import type { MailSetting } from '../../common/wire/probe-mail.ts'
import type { Health } from '../../common/wire/results.ts'
import type { ProbeConfig } from '../config.ts'
import { createInbox } from '../inbox/create-inbox.ts'
import type { Inbox, OnMail } from '../inbox/inbox.ts'
import { type ReturnDomainWatch, watchReturnDomain } from '../inbox/return-domain.ts'
import type { SharedListener } from '../inbox/shared-listener.ts'
import { credentialsOf } from '../relay/credentials.ts'
import { watchHeloName } from '../sending/helo-name.ts'
import { OwnSending } from '../sending/sending.ts'
import type { Store } from '../store.ts'
import { type SecretOf, withCentralMail } from './central.ts'
import { accountServersOf } from './certificates.ts'

export type SetupOptions = {
  /** As the host sets it. */
  config: ProbeConfig
  runtime: Runtime
  logger: Logger
  store: Store
  listener: SharedListener
  secretOf: SecretOf
  onMail: OnMail
}

const retryMs = 2 * secondMs

export class MailSetup {
  /** Undefined for the host's settings. */
  readonly setting: MailSetting | undefined
  readonly config: ProbeConfig
  readonly inbox: Inbox
  readonly sending: OwnSending
  readonly heloName: () => string | undefined
  readonly #options: SetupOptions
  readonly #stopping = new AbortController()
  readonly #certificates: CertificateWatch<WatchedServer>
  #returnDomain: ReturnDomainWatch | undefined
  #isOpen = false
  #failure: string | undefined

  constructor(options: SetupOptions, setting: MailSetting | undefined) {
    const { runtime, logger, store, listener, onMail } = options
    const config = setting ? withCentralMail(options.config, setting, options) : options.config
    this.#options = options
    this.setting = setting
    this.config = config
    this.inbox =
      setting?.return_address && config.inbox?.kind === 'smtp'
        ? listener.inboxFor(setting.return_address, onMail)
        : createInbox({ config, runtime, logger }, store, onMail)
    this.sending = new OwnSending({ runtime, config, logger })
    const servers = accountServersOf(config)
    this.#certificates = new CertificateWatch(runtime, () => servers)
    this.heloName = watchHeloName(config, runtime, this.#stopping.signal)
  }

  /** It has its login, and its inbox has been started. */
  get isOpen(): boolean {
    return this.#isOpen
  }

  /** What has gone wrong in opening it. */
  get failure(): string | undefined {
    const { ok, detail } = this.inbox.state()
    return !ok && this.inbox.counters().connects_failed ? detail : this.#failure
  }

  /** Only the host's settings can make it reject. Central ones are repaired over the link, so it must run. */
  async start(): Promise<void> {
    if (this.setting === undefined) await this.#openHostInbox()
    // The login comes over the link, which may not have started yet.
    else if (this.setting.account !== undefined) void this.#keepOpening()
    else if (!(await this.#tryOpening())) void this.#keepOpening()
    if (this.#stopping.signal.aborted) return
    void this.sending.start()
    void this.#certificates.run(this.#stopping.signal)
    this.#returnDomain = watchReturnDomain(this.config, this.#options.runtime)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    this.sending.stop()
    this.#returnDomain?.stop()
    await this.inbox.stop()
  }

  health(): Pick<Health, 'sending' | 'return_domain_missing_s' | 'certificates'> {
    const certificates = this.#certificates.seen().map(({ server: _, ...seen }) => seen)
    return {
      sending: this.sending.report(),
      ...this.#returnDomain?.report(),
      ...(certificates.length > 0 && { certificates }),
    }
  }

  isReturnDomainGone(lastMailAgoMs: number): boolean {
    return this.#returnDomain?.isGone(lastMailAgoMs) === true
  }

  async #openHostInbox(): Promise<void> {
    try {
      await this.inbox.start()
      this.#isOpen = true
    } catch (cause) {
      if (isMailscoutError(cause)) throw cause
      const message = `MAILSCOUT_INBOX cannot be opened: ${errorMessage(cause)}`
      throw new MailscoutError('CONFIG_INVALID', message, { cause })
    }
  }

  async #keepOpening(): Promise<void> {
    const { signal } = this.#stopping
    while (!signal.aborted && !(await this.#tryOpening()))
      await sleep(this.#options.runtime, retryMs, signal).catch(() => {})
  }

  /** The login comes first, so that the mailbox is not in a back-off by the time that it arrives. */
  async #tryOpening(): Promise<boolean> {
    const { runtime, store, logger } = this.#options
    const { inbox, relay, proxies } = this.config
    try {
      const login = inbox?.kind === 'imap' ? inbox : relay?.login
      if (login !== undefined) await credentialsOf({ login }, { runtime, store, proxies })()
      if (this.#stopping.signal.aborted) return false
      await this.inbox.start()
      this.#isOpen = true
      this.#failure = undefined
    } catch (error) {
      const failure = errorMessage(error)
      if (failure !== this.#failure) logger.warn(`the mail settings cannot be used yet: ${failure}`)
      this.#failure = failure
    }
    return this.#isOpen
  }
}
