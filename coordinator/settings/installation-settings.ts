/** The effective settings. The environment takes precedence over what is stored. */

import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import type { AccessTokens } from '../../common/oauth.ts'
import type { Runtime } from '../../common/runtime.ts'
import { createAddressPolicy } from '../../common/smtp/address-policy.ts'
import type { ForwardMailbox, Reference } from '../../common/wire/assignment.ts'
import type { MailSetting } from '../../common/wire/probe-mail.ts'
import type { AccountAccess, AccountSecret, SmtpAccount } from '../channels/email/account.ts'
import type { Network } from '../channels/http/network.ts'
import type { Heartbeat, LiveSettings, OperatorDestination } from '../channels/live-settings.ts'
import { defaultGateways, type Fingerprint, type GatewaySettings } from '../channels/sms/gateways/config.ts'
import type { Gateway } from '../channels/sms/gateways/gateway.ts'
import type { Sql } from '../store/db/connection.ts'
import { readSettingRows, type SettingRow, saveSetting } from '../store/settings/settings.ts'
import { accountTokens, type Rotations } from './account-tokens.ts'
import { readCache, textOfRows, writeCache } from './cache-file.ts'
import { forwardAccountOf, forwardMailboxOf } from './forward-mailbox.ts'
import type { ImapMailbox } from './imap-mailbox.ts'
import type { ReadSecretKeys } from './keys/secret-keys.ts'
import { builtInMailOf, type MailAccount } from './mail-account.ts'
import {
  accountNames,
  alertAccountOf,
  noSettings,
  openSettings,
  type StoredSettings,
  sealSetting,
} from './stored.ts'

/** Null: the variable is not set. */
export type FromEnvironment = {
  sms_gateways: GatewaySettings[] | null
  references: Reference[] | null
  smtp: SmtpAccount | null
  operator_phone: string | null
  public_url: string | null
  /** The public URL comes from MAILSCOUT_HOST_NAME. */
  has_host_name?: true
  heartbeat_url: string | null
  return_domains: string[] | null
  rdap_enabled: boolean | null
  rdap_bootstrap_url: string | null
  /** MAILSCOUT_ALLOW_TARGETS, which is also the address policy of `network`. */
  destination_networks: string[] | null
  /** MAILSCOUT_DNS. Empty means the system's. */
  dns_servers: readonly string[]
  /** MAILSCOUT_TRIAL. */
  is_demo: boolean
}

export type SettingsOptions = {
  environment: FromEnvironment
  network: Network
  secretKeys: ReadSecretKeys
  logger: Logger
  runtime: Runtime
  /** Null in a worker process, which never starts without the database. */
  cacheFile: string | null
  /** What is stored, for a thread that can read neither the database nor the file. */
  stored?: StoredSettings
  createGateways: (settings: readonly GatewaySettings[], fingerprint: Fingerprint) => readonly Gateway[]
}

export class InstallationSettings implements LiveSettings {
  readonly environment: FromEnvironment
  #network: Network
  readonly #options: SettingsOptions
  readonly #listeners = new Set<() => void>()
  #stored: StoredSettings
  #gateways: readonly Gateway[]
  #forwardMailbox: ForwardMailbox | null = null
  #builtInMail = builtInMailOf(null, [])
  /** The serialized rows that are applied, and those in the cache file. */
  #applied = textOfRows([])
  #cached: string
  #loading: Promise<unknown> = Promise.resolve()
  #sql: Sql | undefined
  readonly #tokens = new Map<string, AccessTokens>()
  /** Rotated refresh tokens wait here while the database is down, or their account is only being tested. */
  readonly #unsaved = new Map<string, string>()

  constructor(options: SettingsOptions) {
    this.#options = options
    this.environment = options.environment
    this.#stored = options.stored ?? noSettings
    this.#network = this.#createNetwork()
    this.#gateways = this.#createGateways()
    const rows = options.cacheFile === null ? [] : readCache(options.cacheFile)
    this.#cached = textOfRows(rows)
    this.#apply(rows)
  }

  get stored(): StoredSettings {
    return this.#stored
  }

  get gateways(): readonly Gateway[] {
    return this.#gateways
  }

  get answersReplies(): boolean {
    return this.#stored.sms_answers
  }

  get network(): Network {
    return this.#network
  }

  get publicUrl(): string | null {
    return this.environment.public_url ?? this.#stored.public_url
  }

  get addressChange(): StoredSettings['address_change'] {
    return this.#stored.address_change
  }

  get returnDomains(): readonly string[] {
    return this.environment.return_domains ?? this.#stored.return_domains
  }

  get heartbeat(): Heartbeat | null {
    const url = this.environment.heartbeat_url ?? this.#stored.heartbeat_url
    return url === null ? null : { url, isGuarded: this.environment.heartbeat_url === null }
  }

  get declinesDeadHostAlert(): boolean {
    return this.#stored.dead_host_alert_declined
  }

  get mailAccount(): MailAccount | null {
    return this.#stored.mail_account
  }

  get builtInMail(): MailSetting {
    return this.#builtInMail
  }

  get reportMailbox(): ImapMailbox | null {
    return this.#stored.report_mailbox
  }

  get forwardMailbox(): ForwardMailbox | null {
    return this.#forwardMailbox
  }

  get forwardLogin(): string | AccessTokens | undefined {
    const account = forwardAccountOf(this.#stored)
    return account?.password ?? this.tokensOf(account)
  }

  /** The built-in probe reads MAILSCOUT_ALLOW_TARGETS like any other probe, so both lists apply. */
  get probeNetworks(): readonly string[] {
    return [...(this.environment.destination_networks ?? []), ...(this.#stored.monitored_networks ?? [])]
  }

  /** Whether the operator has answered the questions of the first-run screen, there or by API. */
  get isConfirmed(): boolean {
    return this.#stored.public_url !== null || this.#stored.monitored_networks !== null
  }

  get smtp(): SmtpAccount | null {
    const account = this.environment.smtp ?? alertAccountOf(this.#stored)
    return account && { ...account, ...this.accessTo(account) }
  }

  accessTo(account: AccountSecret): AccountAccess {
    return { tokens: this.tokensOf(account), dnsServers: this.environment.dns_servers }
  }

  tokensOf(account: AccountSecret | null): AccessTokens | undefined {
    if (account?.oauth === undefined) return undefined
    const key = JSON.stringify(account.oauth)
    const { runtime, network } = this.#options
    const tokens =
      this.#tokens.get(key) ?? accountTokens(account.oauth, this.#rotations, { runtime, network })
    this.#tokens.set(key, tokens)
    return tokens
  }

  get voice() {
    return this.#stored.voice
  }

  get blocklists() {
    return this.#stored.blocklists
  }

  get rdapBootstrapUrl(): string | null {
    const isEnabled = this.environment.rdap_enabled ?? this.#stored.rdap_enabled
    return isEnabled ? (this.environment.rdap_bootstrap_url ?? this.#stored.rdap_bootstrap_url) : null
  }

  get references(): readonly Reference[] {
    return this.environment.references ?? this.#stored.references
  }

  get operator(): readonly OperatorDestination[] {
    const { operator_phone: address } = this.environment
    const others = this.#stored.operator_destinations.filter((one) => one.address !== address)
    return address === null ? others : [{ address, destination: { kind: 'sms', address } }, ...others]
  }

  contactBehind(address: string): string | null {
    const { operator_contact_id: id, operator_destinations } = this.#stored
    return id !== 'none' && operator_destinations.some((one) => one.address === address) ? id : null
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Loads run one at a time, so that older rows never replace newer ones. */
  load(sql: Sql): Promise<void> {
    this.#sql = sql
    const loaded = this.#loading.then(async () => {
      await this.#read(sql)
      await this.#saveRotations(sql)
    })
    this.#loading = loaded.catch(() => {})
    return loaded
  }

  async #read(sql: Sql): Promise<void> {
    const rows = await readSettingRows(sql)
    this.#apply(rows)
    await this.#cache(rows)
  }

  readonly #rotations: Rotations = {
    latestOf: (entered) => {
      const saved = accountNames.map((name) => this.#stored[`${name}_refresh_token`])
      return this.#unsaved.get(entered) ?? saved.find((one) => one?.entered === entered)?.latest ?? entered
    },
    rotate: (entered, latest) => {
      this.#unsaved.set(entered, latest)
      // An alert must not wait for the database. The next regular load tries again, and reports an error.
      if (this.#sql !== undefined) this.load(this.#sql).catch(() => {})
    },
  }

  async #saveRotations(sql: Sql): Promise<void> {
    const accounts = Object.entries({
      smtp_refresh_token: this.environment.smtp ?? this.#stored.smtp,
      mail_account_refresh_token: this.#stored.mail_account,
      report_mailbox_refresh_token: this.#stored.report_mailbox,
      forward_mailbox_refresh_token: this.#stored.forward_mailbox,
    })
    for (const [entered, latest] of this.#unsaved) {
      const users = accounts.filter(([, account]) => account?.oauth?.refresh_token === entered)
      if (users.length === 0) continue
      for (const [name] of users)
        await saveSetting(sql, sealSetting(this.#options.secretKeys(), name, { entered, latest }))
      await this.#read(sql)
      if (this.#unsaved.get(entered) === latest) this.#unsaved.delete(entered)
    }
  }

  #apply(rows: readonly SettingRow[]): void {
    const text = textOfRows(rows)
    if (text === this.#applied) return
    const before = this.#stored
    try {
      const opened = rows.length === 0 ? {} : openSettings(this.#options.secretKeys(), rows)
      // A setting that cannot be decrypted keeps its value and is retried, because its key may be added soon.
      const kept = rows.flatMap(({ name }) =>
        name in before ? [[name, before[name as keyof StoredSettings]]] : [],
      )
      const next: StoredSettings = { ...noSettings, ...Object.fromEntries(kept), ...opened }
      if (Object.keys(opened).length === rows.length) this.#applied = text
      const forwardMailbox = forwardMailboxOf(next, rows)
      const builtInMail = builtInMailOf(next.mail_account, rows)
      const current = [before, this.#forwardMailbox, this.#builtInMail]
      if (JSON.stringify([next, forwardMailbox, builtInMail]) === JSON.stringify(current)) return
      this.#stored = next
      this.#forwardMailbox = forwardMailbox
      this.#builtInMail = builtInMail
    } catch (error) {
      this.#options.logger.error({ reason: errorMessage(error) }, 'the stored settings cannot be decrypted')
      return
    }
    this.#gateways = this.#createGateways()
    this.#network = this.#createNetwork()
    for (const listener of this.#listeners) listener()
  }

  async #cache(rows: readonly SettingRow[]): Promise<void> {
    const text = textOfRows(rows)
    if (text === this.#cached || this.#options.cacheFile === null) return
    this.#cached = text
    try {
      await writeCache(this.#options.cacheFile, rows)
    } catch (error) {
      const reason = errorMessage(error)
      this.#options.logger.warn({ reason }, 'a start without the database will not know the latest settings')
    }
  }

  #createNetwork(): Network {
    const { network } = this.#options
    const allowed = this.environment.destination_networks === null ? this.#stored.destination_networks : []
    return allowed.length === 0 ? network : { ...network, targets: createAddressPolicy(allowed) }
  }

  get gatewaySettings(): readonly GatewaySettings[] {
    return this.environment.sms_gateways ?? this.#stored.sms_gateways
  }

  #createGateways(): readonly Gateway[] {
    const settings = this.gatewaySettings
    const used = settings.length > 0 ? settings : defaultGateways
    return this.#options.createGateways(used, (text) => this.#fingerprint(text))
  }

  /** Keyed, because a plain hash would allow guessing a password. SMS must also work without the key. */
  #fingerprint(text: string): string | undefined {
    try {
      return this.#options.secretKeys().fingerprint(text)
    } catch {
      return undefined
    }
  }
}
