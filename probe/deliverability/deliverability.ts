/**
 * The probe's side of the deliverability checks. It decides what is checked and when. The checks themselves
 * run in a thread, and nothing that this file imports loads mailauth.
 *
 *   request ─► queue ─► thread ─► report          reply ─► sampling ─► queue ─► thread ─► sample
 */

import { hash } from 'node:crypto'
import { KeyedLimiter } from '../../common/keyed-limiter.ts'
import type { Logger } from '../../common/log.ts'
import { domainOf, isDomain } from '../../common/mail/headers.ts'
import { readMessage } from '../../common/mail/message.ts'
import type { Runtime } from '../../common/runtime.ts'
import { type AddressPolicy, createAddressPolicy } from '../../common/smtp/address-policy.ts'
import type {
  DomainCheckRequest,
  DomainCheckResults,
  MessageSample,
} from '../../common/wire/deliverability.ts'
import type { ReturnedMail } from '../inbox/inbox.ts'
import type { MonitorOrder } from '../runner/test-order.ts'
import { readProviderHeaders } from './provider-headers.ts'
import { Sampling } from './sampling.ts'
import { selectorsOf } from './selectors.ts'
import type { ThreadSettings } from './tasks.ts'
import { ThreadHost } from './thread-host.ts'

/** Enough for 30 domains a second that take 3 s each. No customer can use the whole capacity. */
const domainLimits = { runningMax: 128, runningPerKeyMax: 96, waitingMax: 1000 }
/** Fewer may wait, because each holds a whole message. */
const messageLimits = { runningMax: 64, runningPerKeyMax: 48, waitingMax: 200 }
const drop = () => undefined

export type DeliverabilityOptions = {
  runtime: Runtime
  settings: ThreadSettings
  sender: () => string
  heloName?: () => string | undefined
  port25Blocked: () => boolean
  /** Whether a coordinator is connected, which takes the samples. */
  isConnected: () => boolean
  reportSample: (sample: MessageSample) => Promise<void>
  logger: Logger
}

export class Deliverability {
  readonly #options: DeliverabilityOptions
  readonly #policy: AddressPolicy
  readonly #thread: ThreadHost
  readonly #sampling = new Sampling()
  readonly #domains = new KeyedLimiter(domainLimits)
  readonly #messages = new KeyedLimiter(messageLimits)
  readonly #checking = new Set<string>()
  readonly #counts = { domains: 0, messages: 0, dropped: 0 }

  constructor(options: DeliverabilityOptions) {
    this.#options = options
    this.#policy = createAddressPolicy(options.settings.allowTargets)
    this.#thread = new ThreadHost(options)
  }

  /** Resolves with undefined if the request was dropped, or if its domain is being checked already. */
  async checkDomain(request: DomainCheckRequest): Promise<DomainCheckResults | undefined> {
    const { domain_id: id, customer_id: customerId, domain } = request
    if (customerId !== null) this.#sampling.request(customerId, domain)
    if (this.#checking.has(id)) return undefined
    this.#checking.add(id)
    const report = await this.#domains.run(
      customerId ?? 'operator',
      () => this.#thread.run('domain', { request, port25Blocked: this.#options.port25Blocked() }),
      drop,
    )
    this.#checking.delete(id)
    this.#counts[report === undefined ? 'dropped' : 'domains'] += 1
    return report
  }

  /** Called with a message from the customer's server, after its test has recorded it. Never throws. */
  noteReply(order: MonitorOrder, mail: ReturnedMail): void {
    this.#sample(order, mail).catch((error: unknown) =>
      this.#options.logger.error({ err: error, test: order.id }, 'a reply was not authenticated'),
    )
  }

  counts(): { domains: number; messages: number; dropped: number; threadStarts: number } {
    return { ...this.#counts, threadStarts: this.#thread.starts }
  }

  stop(): void {
    this.#thread.stop()
  }

  async #sample({ id, plan, customerId }: MonitorOrder, mail: ReturnedMail): Promise<void> {
    const { runtime, isConnected, reportSample } = this.#options
    const domain = 'address' in plan.target ? domainOf(plan.target.address) : undefined
    if (customerId === undefined || !isDomain(domain) || !isConnected()) return
    const seen = { monitorId: plan.monitor_id, customerId, domain, sender: this.#senderOf(mail) }
    if (!this.#sampling.shouldSample(seen, runtime.monotonicMs())) return
    const sample = await this.#messages.run(
      customerId,
      () => this.#thread.run('message', { monitor_id: plan.monitor_id, test_id: id, domain, mail }),
      drop,
    )
    this.#counts[sample === undefined ? 'dropped' : 'messages'] += 1
    if (sample !== undefined) await reportSample(sample)
  }

  /** Hashed, because it is kept for every monitor and the sender chooses its length. */
  #senderOf({ raw, connection }: ReturnedMail): string {
    const message = readMessage(raw)
    const address = connection?.address ?? readProviderHeaders(message, this.#policy)?.entry.address
    const selectors = selectorsOf(message).map(({ selector, domain }) => `${selector} ${domain}`)
    return hash('sha256', [address, ...selectors.sort()].join(), 'base64')
  }
}
