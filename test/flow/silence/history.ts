/** A random history from one seed: outages, mixed with what people can do by API. */
import { isoTime, minuteMs } from '../../../common/durations.ts'
import { Random } from '../../sim/random.ts'
import { type Host, startMs } from '../../support/clocked/host.ts'
import { hostOf, type MailServer } from '../../support/clocked/probes.ts'
import { Story } from '../../support/clocked/story.ts'
import type { Json } from '../../support/coordinator/api.ts'
import { Model } from './model.ts'

const stepMinutes = 2
const troubleMinutes = 70
/** Longer than the model's limit, so that the last outages must have been reported. */
const restMinutes = 40
const forGood = Number.POSITIVE_INFINITY

export class History {
  /** What happened, for whoever has to understand a failing seed. */
  readonly diary: string[] = []
  readonly model: Model
  readonly story: Story
  readonly #random: Random
  readonly #servers: MailServer[] = []
  readonly #customers: { request(): Promise<Json>; id: string; policy: string }[] = []
  #planned: { minute: number; what: string; run(): unknown }[] = []
  #hosts = 0

  private constructor(story: Story, random: Random) {
    this.story = story
    this.model = new Model(story)
    this.#random = random
  }

  static async play(host: Host, seed: number): Promise<History> {
    const random = new Random(BigInt(seed))
    const regions = ['eu', 'us', 'ap', 'sa'].slice(0, random.pick([1, 2, 3, 3, 4]))
    const history = new History(await Story.begin(host, regions, seed), random)
    await history.#setUp()
    while (history.story.minute < troubleMinutes + restMinutes) await history.#step()
    await history.model.checkAfterwards()
    return history
  }

  /** One history in five has enough servers for a mass outage. */
  async #setUp(): Promise<void> {
    const { story } = this
    const random = this.#random
    const isLarge = random.chance(0.2)
    for (let index = 0; index < (isLarge ? 8 : 3); index++) {
      const allows = index === 0 && random.chance(0.5) ? ['eu'] : undefined
      this.#servers.push({ address: `192.0.2.${index + 1}`, isUp: true, allows })
    }
    let count = 0
    const sizes = { Acme: isLarge ? 6 : random.whole(1, 2), Bolt: 1 }
    for (const [name, size] of Object.entries(sizes)) {
      const monitors = Array.from({ length: size }, () => {
        const kind = !isLarge && random.chance(0.3) ? 'roundtrip' : 'imap'
        const server = (isLarge && this.#servers[count]) || random.pick(this.#servers)
        return { name: `M${++count}`, kind, target: this.#target(kind, server), ...this.#timing(kind) }
      })
      const first = { after_s: random.pick([0, 0, 0, 240]), contacts: [name] }
      const more = {
        contacts: [story.contact(name), story.contact(`Boss of ${name}`)],
        escalation_policy: { steps: [first, { after_s: 3600, contacts: [`Boss of ${name}`] }] },
      }
      const request = () => story.onboard(name, monitors, more)
      const { customer, escalation_policy_id } = await request()
      this.#customers.push({ request, id: customer.id, policy: escalation_policy_id })
      this.diary.push(`${name} has ${JSON.stringify(monitors)}, and waits ${first.after_s} s`)
    }
    this.diary.push(`${story.probes.length} probes, and ${JSON.stringify(this.#servers)}`)
    await this.model.look()
  }

  async #step(): Promise<void> {
    const { story } = this
    await story.step(stepMinutes)
    await this.model.check()
    const due = this.#planned.filter(({ minute }) => minute <= story.minute)
    this.#planned = this.#planned.filter(({ minute }) => minute > story.minute)
    for (const { what, run } of due) {
      this.diary.push(`${story.minute} ${what}`)
      await run()
    }
    if (story.isRunning && story.minute < troubleMinutes && this.#random.chance(0.55))
      await this.#random.pick(this.#events)()
  }

  readonly #events: (() => unknown)[] = [
    ...Array.from({ length: 4 }, () => () => this.#outage(this.#usedServer(), 0, this.#length())),
    () => this.#flaps(),
    () => this.#massOutage(),
    () => this.#edit(),
    () => this.#moveByEdit(this.#random.pick(this.#servers)),
    () => this.#moveByEdit({ address: `203.0.113.${this.#hosts}`, isUp: false }),
    () => this.#breakProbes(),
    () => this.#breakProbes(),
    () => this.#moveByDns(),
    () => this.#changeMonitor({ labels: { rack: this.#random.pick(['a', 'b']) } }),
    () => this.#dropPolicy(),
    () => this.#serverWindow(),
    () => this.#ownWindow(),
    () => this.#drain(),
    () => this.#changeFleet(),
    () => this.#pause(),
    () => this.#onboardAgain(),
    () => this.#answer(),
    () => this.#answer(),
    () => this.#ownTrouble(),
  ]

  #outage(server: MailServer, inMinutes: number, minutes: number): void {
    this.#later(inMinutes, `${server.address} goes down`, () => Object.assign(server, { isUp: false }))
    this.#later(inMinutes + minutes, `${server.address} is up`, () => Object.assign(server, { isUp: true }))
  }

  #flaps(): void {
    const server = this.#usedServer()
    const count = this.#random.whole(3, 4)
    for (let flap = 0; flap < count; flap++)
      this.#outage(server, flap * 14, flap === count - 1 && this.#random.chance(0.6) ? forGood : 8)
  }

  #massOutage(): void {
    const minutes = this.#random.pick([6, 8, 20])
    for (const server of this.#servers)
      if (this.#random.chance(0.9)) this.#outage(server, 0, this.#random.pick([6, minutes, minutes]))
  }

  #edit() {
    const { id, kind } = this.#monitor()
    return this.#ask('PATCH', `monitors/${id}`, this.#timing(kind))
  }

  #moveByEdit(server: MailServer) {
    const { id, kind } = this.#monitor()
    this.diary.push(`${this.story.minute} the next host is at ${server.address}`)
    this.model.noteMove(id)
    return this.#ask('PATCH', `monitors/${id}`, { target: this.#target(kind, server) })
  }

  #moveByDns(): void {
    const host = hostOf(this.#monitor())
    const server = this.#random.pick(this.#servers.filter(({ allows }) => allows === undefined))
    this.#later(0, `${host} points to ${server.address}`, () => this.story.dns.set(host, server))
  }

  async #dropPolicy(): Promise<void> {
    const { id, customer_id } = this.#monitor()
    const escalation_policy_id = this.#customers.find((one) => one.id === customer_id)?.policy
    await this.#ask('PATCH', `monitors/${id}`, { escalation_policy_id: null })
    this.#askLater(this.#length(), 'PATCH', `monitors/${id}`, { escalation_policy_id })
  }

  async #serverWindow(): Promise<void> {
    const server = this.#usedServer()
    const rack = this.#random.pick(['a', 'b', null, null, null])
    const minutes = this.#random.pick([10, 1440])
    const selector = rack === null ? { server: server.address } : { labels: { rack } }
    const { id } = await this.#ask('POST', 'server-windows', { ...selector, duration_s: minutes * 60 })
    if (id === undefined) return
    const window = this.model.addWindow(minutes, rack === null ? { server } : { rack })
    if (this.#random.chance(0.3))
      this.#askLater(this.#length(), 'POST', `server-windows/${id}/end`, {}, () => window.end())
  }

  async #ownWindow(): Promise<void> {
    const { id, customer_id } = this.#monitor()
    const minutes = this.#random.pick([6, 20])
    const [starts_at, ends_at] = [0, minutes].map((more) =>
      isoTime(startMs + (this.story.minute + more) * minuteMs),
    )
    const window = { customer_id, name: 'Work', monitor_ids: [id], starts_at, ends_at }
    await this.#ask('POST', 'maintenance-windows', window)
    this.model.addWindow(minutes, { monitor_id: id })
  }

  async #drain(): Promise<void> {
    const probe = this.#random.pick(this.story.probes)
    await this.#ask('POST', `probes/${probe.id}/drain`, { duration_s: this.#random.pick([60, 600, 3600]) })
    if (this.#random.chance(0.4)) this.#stopProbe(probe, 4)
  }

  async #changeFleet(): Promise<void> {
    const { probes } = this.story
    if (this.#random.chance(0.5)) return this.#stopProbe(this.#random.pick(probes), 0)
    this.diary.push(`${this.story.minute} a probe is added`)
    await this.story.addProbe(`new${probes.length}`)
  }

  /** One probe or all of them. Each recovers in its own time. */
  #breakProbes(): void {
    const { probes } = this.story
    const trouble = this.#random.pick(['offline', 'abstains', 'fails', 'mute'] as const)
    for (const probe of this.#random.chance(0.5) ? probes : [this.#random.pick(probes)]) {
      if (trouble === 'offline') {
        this.#stopProbe(probe, 0)
        continue
      }
      this.#later(0, `${probe.region}: ${trouble}`, () => Object.assign(probe, { trouble }))
      this.#later(this.#length(), `${probe.region} works`, () => Object.assign(probe, { trouble: null }))
    }
  }

  #stopProbe(probe: Story['probes'][number], inMinutes: number): void {
    const set = (isOnline: boolean) => () => Object.assign(probe, { isOnline })
    this.#later(inMinutes, `${probe.region} goes offline`, set(false))
    this.#later(inMinutes + this.#length(), `${probe.region} is online`, set(true))
  }

  async #pause(): Promise<void> {
    const { id, customer_id } = this.#monitor()
    const [path, begin, end] = this.#random.pick([
      [`monitors/${id}`, 'pause', 'resume'],
      [`customers/${customer_id}`, 'suspend', 'unsuspend'],
    ])
    await this.#ask('POST', `${path}/${begin}`, {})
    this.#askLater(this.#random.pick([2, 10]), 'POST', `${path}/${end}`, {})
  }

  /** The customer may first insert a step. */
  async #onboardAgain(): Promise<void> {
    const { story } = this
    const { id: customer_id, policy, request } = this.#random.pick(this.#customers)
    const path = `escalation-policies/${policy}`
    const { steps } = await story.ask('GET', path)
    if (this.#random.chance(0.5)) {
      const { external_id: _, ...bob } = story.contact(`Bob ${story.minute}`)
      const { id } = await story.ask('POST', 'contacts', { customer_id, ...bob })
      steps.splice(1, 0, { after_s: 120, contact_ids: [id] })
      await this.#ask('PATCH', path, { steps })
    }
    await this.model.look()
    this.diary.push(`${story.minute} the onboarding request is repeated`)
    await request()
    await this.model.checkOnboarding(steps, (await story.ask('GET', path)).steps)
  }

  async #answer(): Promise<void> {
    const { data } = await this.story.ask('GET', 'incidents?open=true')
    if (data.length === 0) return
    const { id, monitor_id } = this.#random.pick<Json>(data)
    const verb = this.#random.pick(['acknowledge', 'acknowledge', 'resolve'] as const)
    await this.#ask('POST', `incidents/${id}/${verb}`, {})
    this.model.noteAnswer(monitor_id, verb === 'acknowledge' ? id : null)
  }

  #ownTrouble(): void {
    const [trouble, repair] = this.#random.pick([
      [{ gateway: 'away' }, { gateway: 'works' }],
      [{ gateway: 'silent' }, { gateway: 'works' }],
      [{ isRunning: false }, { isRunning: true }],
    ])
    this.#later(0, JSON.stringify(trouble), () => Object.assign(this.story, trouble))
    this.#later(this.#random.pick([4, 10]), JSON.stringify(repair), () => Object.assign(this.story, repair))
  }

  #target(kind: string, server: MailServer): object {
    const host = `h${++this.#hosts}.example`
    this.story.dns.set(host, server)
    return kind === 'roundtrip' ? { address: `scout@${host}` } : { host }
  }

  #timing(kind: string): object {
    const vantages = this.#random.pick([1, 1, 2, 3])
    return {
      vantages,
      quorum: Math.min(vantages, 2),
      mode: vantages === 1 ? 'seed' : this.#random.pick(['seed', 'fast']),
      period_s: this.#random.pick([240, 360]),
      open_period_s: 120,
      ...(kind === 'roundtrip' && { timeout_s: 120, slow_s: 60 }),
    }
  }

  #length = (): number => this.#random.pick([4, 8, 20, 40, forGood])
  #monitor = () => this.#random.pick(this.model.monitors)
  #usedServer = (): MailServer => this.story.serverOf(hostOf(this.#monitor()))
  #changeMonitor = (change: object) => this.#ask('PATCH', `monitors/${this.#monitor().id}`, change)

  #later(minutes: number, what: string, run: () => unknown): void {
    this.#planned.push({ minute: this.story.minute + minutes, what, run })
  }

  #askLater(minutes: number, method: string, path: string, body: object, then = () => {}): void {
    this.#later(minutes, 'as planned:', () => this.#ask(method, path, body).then(then))
  }

  /** A window that selects no monitor is refused. */
  async #ask(method: string, path: string, body: object): Promise<Json> {
    const names = this.model.monitors.reduce((text, { id, name }) => text.replace(id, name), path)
    this.diary.push(`${this.story.minute} ${method} ${names} ${JSON.stringify(body)}`)
    return await this.story.ask(method, path, body).catch((error: Error) => {
      if (!error.message.includes('must match a monitor')) throw error
      return {}
    })
  }
}
