/** A server that sends mail with a customer's domain in From, and signs it for that domain. */
import { join } from 'node:path'
import type { SignedOrder } from '../inside/send-signed.ts'
import type { Host } from '../network.ts'
import { mustRunInside } from '../processes.ts'
import { makeDkimKey } from './dkim-key.ts'

export type SenderPlan = {
  host: Host
  /** Its name in HELO and in reverse DNS. */
  hostname: string
  /** Of the envelope sender, for which SPF is checked. */
  envelopeDomain: string
  fromDomain: string
  selector: string
}

export class Sender {
  readonly address: string
  readonly hostname: string
  readonly #plan: SenderPlan
  readonly #published = makeDkimKey()
  #signing = this.#published

  constructor(plan: SenderPlan) {
    this.address = plan.host.address
    this.hostname = plan.hostname
    this.#plan = plan
  }

  /** The TXT record that the customer publishes for this sender, keyed by its name. */
  get records(): Record<string, string> {
    return { [`${this.#plan.selector}._domainkey.${this.#plan.fromDomain}`]: this.#published.record }
  }

  /**
   * Signs with a new key that nobody has published. Unlike a change in DNS, this takes effect at once,
   * whatever the receiver has cached.
   */
  breakDkim(): void {
    this.#signing = makeDkimKey()
  }

  mendDkim(): void {
    this.#signing = this.#published
  }

  /** Returns once `mx` has accepted all messages. */
  async send(count: number, to: string, mx: string): Promise<void> {
    const { host, hostname, envelopeDomain, fromDomain, selector } = this.#plan
    const order: SignedOrder = {
      mx,
      helo: hostname,
      envelope: { from: `bounces@${envelopeDomain}`, to },
      from: `office@${fromDomain}`,
      count,
      dkim: { domainName: fromDomain, keySelector: selector, privateKey: this.#signing.privateKey },
    }
    const script = join(import.meta.dirname, '../inside/send-signed.ts')
    await mustRunInside(host, [process.execPath, script], { input: JSON.stringify(order) })
  }
}
