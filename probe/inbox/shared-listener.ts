/**
 * The listener of central settings. The present return address, the previous one and one that is being tried
 * all need port 25, so they share it. It is open while any of them is.
 */

import { errorMessage } from '../../common/errors.ts'
import { isSystemError } from '../../common/host/failure.ts'
import type { Logger } from '../../common/log.ts'
import { domainOf } from '../../common/mail/headers.ts'
import type { Runtime } from '../../common/runtime.ts'
import { scopeOf } from '../../common/smtp/address-policy.ts'
import { smtpPort } from '../../common/smtp/mx.ts'
import { interfaceAddresses } from '../sending/addresses.ts'
import type { Inbox, InboxState, OnMail } from './inbox.ts'
import { selfSigned } from './self-signed.ts'
import type { SmtpInbox } from './smtp.ts'

type Options = { runtime: Runtime; logger: Logger }
type Recipient = { address: string; onMail: OnMail }

export class SharedListener {
  readonly #options: Options
  #recipients: Recipient[] = []
  /** One for all addresses of the host, or else one for each. */
  #open: SmtpInbox[] = []
  #changes: Promise<unknown> = Promise.resolve()

  constructor(options: Options) {
    this.#options = options
  }

  /** Its `start` rejects with advice if the port cannot be opened, and may be repeated. */
  inboxFor(address: string, onMail: OnMail): Inbox {
    const recipient = { address, onMail }
    const sinceWallMs = this.#options.runtime.wallMs()
    const closed: InboxState = { ok: false, source: null, detail: 'not started', sinceWallMs }
    return {
      start: () => this.#inTurn(() => this.#add(recipient)),
      stop: () => this.#inTurn(() => this.#remove(recipient)),
      state: () => (this.#recipients.includes(recipient) && this.#open[0]?.state()) || closed,
      counters: () => totalsOf(this.#open),
    }
  }

  #inTurn(change: () => Promise<void>): Promise<void> {
    const done = this.#changes.then(change)
    this.#changes = done.catch(() => {})
    return done
  }

  async #add(recipient: Recipient): Promise<void> {
    try {
      if (this.#open.length === 0) this.#open = await this.#openPort(recipient)
    } catch (cause) {
      throw new Error(whyNotListening(cause), { cause })
    }
    this.#recipients.push(recipient)
  }

  async #remove(recipient: Recipient): Promise<void> {
    this.#recipients = this.#recipients.filter((other) => other !== recipient)
    const [oldest] = this.#recipients
    if (oldest === undefined) {
      await Promise.all(this.#open.splice(0).map((inbox) => inbox.stop()))
    } else {
      const name = domainOf(oldest.address)
      for (const inbox of this.#open) inbox.rename(name, selfSigned(name, this.#options.runtime))
    }
  }

  async #openPort(recipient: Recipient): Promise<SmtpInbox[]> {
    try {
      const everywhere = await this.#listen('::', recipient).catch((error: unknown) => {
        if (isUnavailable(error)) return this.#listen('0.0.0.0', recipient)
        throw error
      })
      return [everywhere]
    } catch (error) {
      const opened = isSystemError(error, 'EADDRINUSE') ? await this.#listenOutside(recipient) : []
      if (opened.length === 0) throw error
      return opened
    }
  }

  /** Debian's Exim takes the port only on loopback. Empty if another address is taken too. */
  async #listenOutside(recipient: Recipient): Promise<SmtpInbox[]> {
    const hosts = new Set(
      interfaceAddresses().filter((one) => scopeOf(one) !== 'host' && !one.startsWith('fe80:')),
    )
    const attempts = await Promise.allSettled([...hosts].map((host) => this.#listen(host, recipient)))
    const opened = attempts.flatMap((attempt) => (attempt.status === 'fulfilled' ? attempt.value : []))
    if (attempts.every((attempt) => attempt.status === 'fulfilled' || isUnavailable(attempt.reason)))
      return opened
    await Promise.all(opened.map((inbox) => inbox.stop()))
    return []
  }

  async #listen(host: string, { address }: Recipient): Promise<SmtpInbox> {
    const { runtime, logger } = this.#options
    const { createSmtpInbox } = await import('./smtp.ts')
    const inbox = createSmtpInbox({
      host,
      port: smtpPort,
      returnAddress: address,
      recipients: () => this.#recipients.map((recipient) => recipient.address),
      tls: selfSigned(domainOf(address), runtime),
      onMail: this.#pass,
      runtime,
      logger,
    })
    await inbox.start()
    return inbox
  }

  /** Each knows its own messages by their content, and two may have the same address. */
  readonly #pass: OnMail = async (mail) => {
    for (const onMail of new Set(this.#recipients.map((recipient) => recipient.onMail)))
      if ((await onMail(mail)) === 'recorded') return 'recorded'
    return 'not_ours'
  }
}

const isUnavailable = (error: unknown): boolean =>
  isSystemError(error, 'EAFNOSUPPORT') || isSystemError(error, 'EADDRNOTAVAIL')

function totalsOf(inboxes: readonly Inbox[]): Record<string, number> {
  const totals: Record<string, number> = {}
  for (const [name, count] of inboxes.flatMap((inbox) => Object.entries(inbox.counters())))
    totals[name] = (totals[name] ?? 0) + count
  return totals
}

function whyNotListening(error: unknown): string {
  if (isSystemError(error, 'EADDRINUSE'))
    return (
      "Port 25 is already in use on the probe's host, usually by Exim or Postfix. Use a mail account " +
      'instead, or stop that server.'
    )
  if (isSystemError(error, 'EACCES'))
    return 'The probe may not open port 25. Use a mail account instead, or give it CAP_NET_BIND_SERVICE.'
  return `Port 25 cannot be opened: ${errorMessage(error)}`
}
