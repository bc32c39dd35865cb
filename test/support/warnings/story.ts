/** An installation with a test clock, in which every problem that is no outage can begin and end. */
import { onTestFinished } from 'vitest'
import type { ServerOptions } from '../../../coordinator/api/server.ts'
import type { Gateway } from '../../../coordinator/channels/sms/gateways/gateway.ts'
import { channelKinds } from '../../../coordinator/core/notifications/channels.ts'
import type { SetupFacts } from '../../../coordinator/flow/monitors/installation.ts'
import { type Json, startTestApi, type TestApi, testSetup } from '../coordinator/api.ts'
import { reviewReporterNext, reviewWarningsNext } from '../coordinator/queues.ts'
import { testKeys, testSettings } from '../coordinator/settings.ts'
import { type ClockedDatabase, clockedDatabase } from '../database/clock.ts'
import { type ChatProviders, loopbackAllowed, startChatProviders } from '../notifications/chat-providers.ts'
import { type SendContext, sendNextNotification } from '../notifications/sending.ts'
import { addProbe } from '../samples/records.ts'
import { reviewInstallation } from './installation.ts'

export const storyStartMs = Date.UTC(2031, 0, 6)
export const phones = { operator: '+61491570000', Alice: '+61491570001' }

export class WarningStory {
  readonly api: TestApi
  readonly providers: ChatProviders
  readonly context: SendContext
  readonly setup: SetupFacts = testSetup()
  /** What keeps a problem going. It runs before each review. */
  readonly upkeep = new Map<string, () => PromiseLike<unknown>>()
  nowMs = storyStartMs
  readonly #own: ClockedDatabase
  readonly #sms: string[] = []
  readonly #ids = new Map<string, string>()

  private constructor(own: ClockedDatabase, api: TestApi, providers: ChatProviders) {
    this.#own = own
    this.api = api
    this.providers = providers
    this.context = { ...api.context, secretKeys: testKeys, inHand: new Set() }
  }

  /** Goes on with what is in `own`. The story ends with the test. */
  static async resume(own: ClockedDatabase, options: Partial<ServerOptions> = {}): Promise<WarningStory> {
    const gateway: Gateway = { name: 'sms', kind: 'http', send: async (sms) => story.#takeSms(sms) }
    const settings = testSettings({ network: loopbackAllowed, gateways: [gateway] })
    const [api, providers] = await Promise.all([
      startTestApi({ ...options, settings }, own),
      startChatProviders(),
    ])
    onTestFinished(async () => void (await Promise.all([api.stop(), providers.close()])))
    await settings.load(own.database.system)
    const story: WarningStory = new WarningStory(own, api, providers)
    story.nowMs = await own.database.nowMs()
    return story
  }

  /** Four probes, and the customer Acme with a monitor and a reporter. Its policy sends all warnings to Alice. */
  static async begin(options: Partial<ServerOptions> = {}): Promise<WarningStory> {
    const own = await clockedDatabase()
    await own.setClock(storyStartMs)
    const story = await WarningStory.resume(own, options)
    for (const region of ['eu', 'us', 'ap', 'sa']) await addProbe(own.admin, region, `${region}-1`)
    await story.setOperator(['sms'])
    const { id: customer_id } = await story.api.customer('Acme')
    const add = async (path: string, body: object) =>
      (await story.ask('POST', path, { customer_id, ...body })).id
    const methods = [{ kind: 'sms', address: phones.Alice }]
    const steps = [{ after_s: 0, contact_ids: [await add('contacts', { name: 'Alice', methods })] }]
    const policy = await add('escalation-policies', { name: 'Usual', steps, warnings: 'all_channels' })
    const target = { address: 'scout@acme.example' }
    await add('monitors', { name: 'Mail', kind: 'roundtrip', target, escalation_policy_id: policy })
    await add('reporters', { name: 'mx1' })
    return story
  }

  get admin() {
    return this.#own.admin
  }

  /** As the operator. */
  async ask(method: string, path: string, body?: object): Promise<Json> {
    const answer = await this.api.operator(method, `/v1/${path}`, body)
    if (answer.status >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(answer.body)}`)
    return answer.body
  }

  setOperator(channels: readonly ('sms' | 'webhook' | 'pagerduty')[]): Promise<unknown> {
    const destinations = { ...this.providers.methods, sms: { kind: 'sms', address: phones.operator } }
    return this.ask('PATCH', 'settings', {
      operator_destinations: channels.map((kind) => destinations[kind]),
    })
  }

  /** Reviews every `everyS` seconds until `untilS` after the start. Returns what has arrived, and when. */
  async until(untilS: number, everyS = 60): Promise<string[]> {
    const lines = []
    while (this.nowMs < storyStartMs + untilS * 1000) {
      this.nowMs = Math.min(this.nowMs + everyS * 1000, storyStartMs + untilS * 1000)
      await this.#own.setClock(this.nowMs)
      await this.admin`update probes set last_seen_at = now()`
      for (const keepUp of this.upkeep.values()) await keepUp()
      await this.#review()
      lines.push(...this.#takeArrived().map((text) => `${(this.nowMs - storyStartMs) / 60_000}:00 ${text}`))
    }
    return lines
  }

  async #review(): Promise<void> {
    const context = { ...this.context, setup: this.setup }
    await reviewInstallation(context)
    while (await reviewWarningsNext(context));
    while (await reviewReporterNext(context));
    while (await sendNextNotification(context, channelKinds));
  }

  #takeSms({ to, text }: { to: string; text: string }) {
    const [name] = Object.entries(phones).find(([, number]) => number === to) ?? [to]
    this.#sms.push(`${name}: ${text}`)
    return {}
  }

  /** Ids are numbered in the order of their first appearance, and this run's URLs are left out. */
  #takeArrived(): string[] {
    const events = this.providers.received.splice(0).flatMap(({ kind, body }) => {
      if (kind === 'webhook') return `webhook: ${body.type} ${JSON.stringify(body.data)}`
      if (kind !== 'pagerduty') return []
      return `pagerduty: ${body.event_action} ${body.dedup_key} ${body.payload?.summary ?? ''}`.trim()
    })
    const numberOf = (id: string) => {
      if (!this.#ids.has(id)) this.#ids.set(id, `#${this.#ids.size + 1}`)
      return this.#ids.get(id) ?? id
    }
    const arrived = [...this.#sms.splice(0), ...events].map((text) => text.replace(/http:[^)]+/, 'URL'))
    const withoutIds = (text: string) => text.replace(uuid, '')
    return arrived
      .toSorted((a, b) => withoutIds(a).localeCompare(withoutIds(b), 'en'))
      .map((text) => text.replace(uuid, numberOf))
      .toSorted()
  }
}

const uuid = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g
