/**
 * An installation of real processes: two coordinators on one database, three probes behind a recording
 * relay, mail systems made of the responder, a recording SMS gateway and a webhook receiver.
 */

import { randomBytes } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '../../../demo/free-port.ts'
import type { Random } from '../../sim/random.ts'
import { Api } from './api.ts'
import { type Gateway, startGateway } from './gateway.ts'
import type { Life, WatchedMonitor } from './history.ts'
import { Part, type PartOptions } from './part.ts'
import { Customer } from './watch.ts'
import { type Receiver, startReceiver } from './webhook.ts'
import { type Relay, startRelay, WireRecord } from './wire.ts'

export const regions = ['eu', 'us', 'ap'] as const
type Region = (typeof regions)[number]
const references = ['reference-1', 'reference-2'] as const

/** Where an installation runs, and its database. */
export type Site = {
  /** The address range of all its hosts. */
  addresses: string
  /** The host of a coordinator, a region or anything else. Without a namespace, it is this process's host. */
  hostOf(name: string): { address: string; namespace?: string }
  database: { lives: readonly Life[] }
  databaseUrl(coordinator: 'a' | 'b'): string
  start(): Promise<void>
  stop(): Promise<void>
}

export type InstallationOptions = {
  directory: string
  /** The numbers of mail systems that break and that always work. Each has `monitorsEach` monitors. */
  breakable: number
  healthy: number
  monitorsEach: number
  /** Now and then the gateway and the webhook receiver fail or hang. */
  hasFaultyReceivers: boolean
  random: Random
  site: Site
  onUnexpectedEnd: PartOptions['onUnexpectedEnd']
}

export class Installation {
  readonly api: Api
  readonly database: Site['database']
  readonly coordinators: Readonly<Record<'a' | 'b', Part>>
  readonly wire = new WireRecord()
  readonly gateway: Gateway
  readonly receiver: Receiver
  /** By mail system. */
  readonly mailSystems = new Map<string, Part>()
  /** By probe id. */
  readonly probes = new Map<string, Part>()
  readonly monitors: readonly WatchedMonitor[]
  readonly #customer: Customer
  readonly #options: InstallationOptions
  readonly #relays: Relay[] = []
  readonly #ports: Map<string, number>

  static async start(options: InstallationOptions): Promise<Installation> {
    mkdirSync(join(options.directory, 'logs'))
    const systems = [...named('broken', options.breakable), ...named('well', options.healthy)]
    const ports = new Map<string, number>()
    for (const name of ['a', 'b', ...systems, ...references, ...regions]) ports.set(name, await freePort())
    const { address } = options.site.hostOf('recorders')
    const faults = options.hasFaultyReceivers ? options.random : null
    const installation = new Installation(
      options,
      ports,
      await startGateway(faults?.stream('gateway') ?? null, address),
      await startReceiver(faults?.stream('webhook') ?? null, address),
    )
    try {
      await installation.#start(systems)
      return installation
    } catch (error) {
      await installation.stop()
      throw error
    }
  }

  private constructor(
    options: InstallationOptions,
    ports: Map<string, number>,
    gateway: Gateway,
    receiver: Receiver,
  ) {
    this.#options = options
    this.#ports = ports
    this.gateway = gateway
    this.receiver = receiver
    this.database = options.site.database
    const key = randomBytes(32).toString('base64url')
    this.api = new Api([`http://${this.#listen('a')}`, `http://${this.#listen('b')}`], key)
    this.#customer = new Customer(this.api, receiver.url)
    this.monitors = this.#customer.monitors
    this.coordinators = { a: this.#coordinator('a', key), b: this.#coordinator('b', key) }
  }

  async #start(systems: readonly string[]): Promise<void> {
    const { site, monitorsEach } = this.#options
    await site.start()
    // One after the other, because the first makes the keys that both use.
    for (const coordinator of Object.values(this.coordinators)) {
      coordinator.start()
      await coordinator.mustBeReady()
    }
    for (const name of ['a', 'b'])
      this.#relays.push(await startRelay(this.#listen(name), this.wire, site.hostOf('recorders').address))
    await Promise.all([...systems, ...references].map((name) => this.#startMailSystem(name)))
    await Promise.all(regions.map((region) => this.#startProbe(region)))
    await this.#customer.create()
    for (const system of systems)
      for (let number = 1; number <= monitorsEach; number++) await this.#watch(system, number)
  }

  /** Starts one more mail system, with one monitor. */
  async addWatched(system: string): Promise<WatchedMonitor> {
    this.#ports.set(system, await freePort())
    await this.#startMailSystem(system)
    return await this.#watch(system, 1)
  }

  /** Stops everything at once. */
  async stop(): Promise<void> {
    const parts = [...this.probes.values(), ...this.mailSystems.values(), ...Object.values(this.coordinators)]
    await Promise.all(parts.map((part) => part.kill()))
    await this.#options.site.stop()
    await Promise.all([
      ...this.#relays.map((relay) => relay.close()),
      this.gateway.close(),
      this.receiver.close(),
    ])
  }

  #part(name: string, readyText: string, args: readonly string[], environment: Record<string, string>): Part {
    const { directory, onUnexpectedEnd, site } = this.#options
    const { namespace } = site.hostOf(name.replace(/^(coordinator|probe)-/, ''))
    return new Part({ name, namespace, readyText, args, environment, directory, onUnexpectedEnd })
  }

  #port(name: string): number {
    const port = this.#ports.get(name)
    if (port === undefined) throw new Error(`no port was chosen for ${name}`)
    return port
  }

  #listen(name: string): string {
    return `${this.#options.site.hostOf(name).address}:${this.#port(name)}`
  }

  #coordinator(name: 'a' | 'b', key: string): Part {
    return this.#part(`coordinator-${name}`, 'coordinator ready', ['coordinator/main.ts'], {
      HOST: this.#options.site.hostOf(name).address,
      PORT: String(this.#port(name)),
      DATABASE_URL: this.#options.site.databaseUrl(name),
      // Both share one folder, which holds the keys of the installation.
      DATA_DIR: join(this.#options.directory, 'coordinators'),
      MAILSCOUT_OPERATOR_KEY: key,
      MAILSCOUT_OPERATOR_PHONE: '+61400000999',
      MAILSCOUT_ALLOW_TARGETS: this.#options.site.addresses,
      MAILSCOUT_SMS_GATEWAYS: JSON.stringify([{ name: 'recording', kind: 'http', url: this.gateway.url }]),
      MAILSCOUT_REFERENCES: references
        .map((reference) => `scout@${reference}.example=${this.#listen(reference)}`)
        .join(','),
    })
  }

  async #startMailSystem(name: string): Promise<void> {
    const { root_key } = await this.api.get<{ root_key: string }>('/v1/me')
    const routes = Object.fromEntries(
      regions.map((region) => [`${region}.probe.example`, this.#listen(region)]),
    )
    const file = join(this.#options.directory, `${name}.json`)
    // Without a state folder, a responder does not limit its replies to 600 an hour.
    const nowhere = '/dev/null/nowhere'
    writeFileSync(
      file,
      JSON.stringify({
        root_keys: [root_key],
        return_domains: Object.keys(routes),
        submit: { routes },
        state_dir: nowhere,
      }),
    )
    const part = this.#part(
      name,
      'listening',
      ['responder/main.ts', 'sink', '--listen', this.#listen(name)],
      {
        MAILSCOUT_RESPONDER_CONFIG: file,
        HOME: nowhere,
      },
    )
    this.mailSystems.set(name, part)
    part.start()
    await part.mustBeReady()
  }

  async #startProbe(region: Region): Promise<void> {
    const { id, enrolment_token } = await this.api.post<{ id: string; enrolment_token: string }>(
      '/v1/probes',
      {
        name: region,
        region,
      },
    )
    const probe = this.#part(`probe-${region}`, 'probe ready', ['probe/main.ts'], {
      DATA_DIR: join(this.#options.directory, `probe-${region}`),
      MAILSCOUT_COORDINATORS: this.#relays.map(({ url }) => url).join(','),
      MAILSCOUT_ENROLMENT_TOKEN: enrolment_token,
      MAILSCOUT_RETURN_ADDRESS: `rt@${region}.probe.example`,
      MAILSCOUT_INBOX: `smtp://${this.#listen(region)}`,
      MAILSCOUT_ALLOW_TARGETS: this.#options.site.addresses,
      // Nothing listens there, so the domain checks are inconclusive and make no outside queries.
      MAILSCOUT_DNS: '127.0.0.1:1',
      MAILSCOUT_NTP: 'off',
    })
    this.probes.set(id, probe)
    probe.start()
    await probe.mustBeReady()
  }

  #watch(system: string, number: number): Promise<WatchedMonitor> {
    const server = { host: this.#options.site.hostOf(system).address, port: this.#port(system) }
    return this.#customer.watch(`${system} ${number}`, system, server)
  }
}

const named = (word: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${word}-${index + 1}`)
