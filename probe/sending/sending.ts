/**
 * How the probe's own messages appear to others: its addresses, and its DKIM signature. It signs only while
 * its key is in DNS, because some filters treat a signature that cannot be verified worse than none.
 */

import { createDnsClient, type DnsClient } from '../../common/dns/client.ts'
import { minuteMs } from '../../common/durations.ts'
import { errorMessage } from '../../common/errors.ts'
import type { Logger } from '../../common/log.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import { createAddressPolicy } from '../../common/smtp/address-policy.ts'
import type { Sending } from '../../common/wire/results.ts'
import type { ProbeConfig } from '../config.ts'
import { interfaceAddresses, sendingAddresses } from './addresses.ts'
import { type DkimKey, isPublished, loadDkimKey, lostDkimKeyText, noteDkimKeyInUse } from './dkim-key.ts'
import { createSigner, type Sign } from './dkim-signer.ts'

/** Short, because the operator may be publishing the record and waiting for it to take effect. */
export const lookUnpublishedMs = 2 * minuteMs
export const lookPublishedMs = 15 * minuteMs

export type OwnSendingOptions = {
  runtime: Runtime
  config: Pick<ProbeConfig, 'dataDir' | 'dnsServers' | 'allowTargets' | 'returnAddress' | 'inbox' | 'relay'>
  logger: Logger
  /** By default a new client for each round, since its cache never expires. */
  dns?: DnsClient
}

export class OwnSending {
  readonly #options: OwnSendingOptions
  readonly #stopping = new AbortController()
  #signer: { key: DkimKey; sign: Sign } | undefined
  #isSigning = false
  #ofDomain: string[] = []
  #addresses: string[] = []
  #cancelLook = (): void => {}

  constructor(options: OwnSendingOptions) {
    this.#options = options
  }

  /** Resolves after the first DNS check. Never rejects, and need not be awaited. */
  async start(): Promise<void> {
    const { config, logger } = this.#options
    // A relay sends from its own addresses, and signs with its own key.
    if (config.returnAddress === undefined || config.relay !== undefined) return
    const domain = domainOf(config.returnAddress)
    const lost = lostDkimKeyText(config.dataDir)
    if (lost !== null) logger.warn(lost)
    try {
      const key = await loadDkimKey(config.dataDir, domain)
      noteDkimKeyInUse(config.dataDir)
      this.#signer = { key, sign: await createSigner(key) }
    } catch (error) {
      logger.warn(`test messages cannot be signed with DKIM: ${errorMessage(error)}`)
    }
    await this.#look(domain)
  }

  stop(): void {
    this.#stopping.abort()
    this.#cancelLook()
  }

  report(): Sending {
    const dkim = this.#signer && { ...this.#signer.key.record, signing: this.#isSigning }
    return { addresses: this.#addresses, dkim: dkim ?? null }
  }

  /** Never rejects: a message that cannot be signed is sent unsigned. */
  readonly sign: Sign = async (message) => {
    if (this.#signer === undefined || !this.#isSigning) return message
    return await this.#signer.sign(message).catch((error: unknown) => {
      this.#options.logger.warn(`a test message is sent unsigned: ${errorMessage(error)}`)
      return message
    })
  }

  async #look(domain: string): Promise<void> {
    const { runtime, config } = this.#options
    const { signal } = this.#stopping
    const dns =
      this.#options.dns ?? createDnsClient({ runtime, servers: config.dnsServers, signal, lookupsMax: 3 })
    await Promise.all([this.#lookForKey(dns), this.#findAddresses(domain, dns)])
    if (signal.aborted) return
    const waitMs = this.#isSigning ? lookPublishedMs : lookUnpublishedMs
    this.#cancelLook = runtime.setTimer(waitMs, () => void this.#look(domain))
  }

  async #lookForKey(dns: DnsClient): Promise<void> {
    if (this.#signer === undefined) return
    const { key } = this.#signer
    const answer = await dns.ask(key.record.name, 'TXT')
    if (answer.status === 'failed' || isPublished(key, answer.records) === this.#isSigning) return
    this.#isSigning = !this.#isSigning
    const { logger } = this.#options
    const about = { record: key.record.name }
    if (this.#isSigning) logger.info(about, 'the DKIM record is published: test messages are signed')
    else logger.warn(about, 'the DKIM record is gone or has changed: test messages are no longer signed')
  }

  async #findAddresses(domain: string, dns: DnsClient): Promise<void> {
    const { config } = this.#options
    if (config.inbox?.kind === 'smtp') {
      const answers = await Promise.all([dns.ask(domain, 'A'), dns.ask(domain, 'AAAA')])
      const definite = answers.filter((answer) => answer.status !== 'failed')
      if (definite.length === answers.length) this.#ofDomain = definite.flatMap(({ records }) => records)
    }
    this.#addresses = sendingAddresses(
      interfaceAddresses(),
      this.#ofDomain,
      createAddressPolicy(config.allowTargets),
    )
  }
}
