/**
 * An installation of Mailscout on the lab, set up as an operator would do it: the coordinator on the lab's
 * PostgreSQL, three probes in three regions, a reference mail system, and a customer who may test often.
 *
 *   probe eu, us   own SMTP inbox on port 25
 *   probe ap       return mailbox on `returns`, over IMAPS
 */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildResponder } from '../../../../scripts/build-responder.ts'
import { checkout } from '../../../support/checkout.ts'
import type { Api, Probe } from './api.ts'
import type { Lab } from './lab.ts'
import type { MailHost } from './mail-host.ts'
import { awaitPort, type Program } from './processes.ts'
import { Sink } from './sink.ts'
import { addProbe, ownInbox, startCenter } from './start.ts'
import { until } from './until.ts'
import { type MonitorOptions, responderState, Watched } from './watched.ts'

export const regions = ['eu', 'us', 'ap'] as const
export type Region = (typeof regions)[number]
export const returnAddress = (region: Region | 'spare'): string => `rt@${region}.probe.test`

/** The operator is alerted when a monitor cannot be evaluated. No case may cause an SMS to this phone. */
export const operatorPhone = '+61400000999'
/** Somebody else's mail domain, whose server accepts and keeps everything. */
export const attackerDomain = 'attacker.test'

export const referenceAddress = 'scout@reference.test'

/** Short times, so that a case takes a minute, but long enough for a distant region on a busy machine. */
const level = {
  name: 'lab',
  vantages: 3,
  quorum: 2,
  period_min_s: 1,
  mode: 'seed',
  channels: ['sms'],
  sms_per_day: 10_000,
}
const timing = {
  period_s: 20,
  timeout_s: 18,
  // A busy machine must not make mail slow. A case about slow mail sets its own threshold.
  slow_s: 17,
  retest_wait_s: 3,
  hard_confirm_s: 15,
  open_period_s: 8,
}

/** A service responds at once. From a distant region, each command takes 200 ms. */
const serviceTiming = {
  period_s: 15,
  timeout_s: 12,
  slow_s: 5,
  retest_wait_s: 2,
  hard_confirm_s: 8,
  open_period_s: 8,
}

type ResponderConfig = { root_keys: string[]; return_domains: string[] }

/** What `start` puts together. */
type Parts = {
  lab: Lab
  coordinator: Program
  probes: Readonly<Record<Region, Program>>
  api: Api
  /** For WebSocket clients outside the lab's network: `ws+unix:`, then this path, then `:/probe`. */
  socketPath: string
  /** Separate mail systems, for faults that must not affect other monitors. */
  customers: Readonly<Record<'stopped' | 'dropped' | 'partial' | 'routed' | 'silent' | 'hanging', MailHost>>
  attacker: Sink
  /** The responder of the reference mail system. */
  reference: Program
  customerId: string
  /** The responder program, which users may run. */
  bundle: string
}

export class Mailscout {
  readonly parts: Parts
  readonly #responderConfig: ResponderConfig
  #phones = 0
  readonly #watched = new Set<Watched>()

  private constructor(parts: Parts, responderConfig: ResponderConfig) {
    this.parts = parts
    this.#responderConfig = responderConfig
  }

  static async start(lab: Lab): Promise<Mailscout> {
    // Each of these restarts the DNS, so all come before the first test message.
    const stopped = await lab.addCustomer('stopped')
    const dropped = await lab.addCustomer('dropped')
    const partial = await lab.addCustomer('partial')
    const routed = await lab.addCustomer('routed')
    // Its backup server knows nothing of this domain and refuses to relay.
    await lab.dns.add({
      domain: routed.domain,
      exchanger: lab.returnMailbox.host,
      host: lab.host('returns'),
      priority: 20,
    })
    const silent = await lab.addCustomer('silent')
    const hanging = await lab.addCustomer('hanging')
    // Their first mail server is another address of the same Postfix, so that it can fail on its own.
    const firstServers = [silent, hanging].map(({ domain, host }) => ({
      domain,
      exchanger: `mx1.${domain}`,
      host: { address: host.otherAddress },
      priority: 5,
    }))
    await lab.dns.add(...firstServers)
    await lab.dns.add({
      domain: attackerDomain,
      exchanger: `mail.${attackerDomain}`,
      host: lab.host('infra'),
    })
    const attacker = new Sink(lab.programs, lab.host('infra'), join(lab.directory, 'attacker'))
    const [{ api, client, program: coordinator }, bundle] = await Promise.all([
      startCenter(lab, 'coordinator', {
        name: 'coordinator',
        at: lab.host('coordinator'),
        env: {
          DATABASE_URL: lab.database.url,
          MAILSCOUT_OPERATOR_PHONE: operatorPhone,
          MAILSCOUT_REFERENCES: referenceAddress,
        },
      }),
      buildResponder(join(lab.directory, 'mailscout-responder.cjs')),
      attacker.start(),
    ])
    const { socketPath } = client
    await api.post('/v1/service-levels', level)
    const { id: customerId } = await api.post<{ id: string }>('/v1/customers', {
      name: 'Lab',
      service_level: level.name,
    })
    const started = await Promise.all(
      regions.map(async (region) => [region, await startProbe(lab, api, region)] as const),
    )
    const probes = Object.fromEntries(started) as Record<Region, Program>
    const responderConfig = await fetchResponderConfig(api, customerId)
    const reference = await startReference(lab, responderConfig)
    const customers = { stopped, dropped, partial, routed, silent, hanging }
    const programs = { coordinator, probes, reference }
    const parts = {
      lab,
      ...programs,
      api,
      socketPath,
      customers,
      attacker,
      customerId,
      bundle: lab.share(bundle),
    }
    return new Mailscout(parts, responderConfig)
  }

  get api(): Api {
    return this.parts.api
  }

  get coordinator(): Program {
    return this.parts.coordinator
  }

  /** The coordinator's folder, with the keys of the installation. */
  get coordinatorDirectory(): string {
    return join(this.parts.lab.directory, 'coordinator-data')
  }

  /**
   * Creates a user on a mail system, with the responder in its .forward, and a monitor with its own phone.
   */
  async watch(user: string, options: MonitorOptions = {}): Promise<Watched> {
    const on = options.on ?? this.parts.lab.customer
    const address = on.addUser(user)
    // Before creating the monitor, which sends its first message at once.
    if (options.forward !== 'none') this.#installResponder(user, on, options)
    const settings = { kind: 'roundtrip', target: { address }, ...timing, ...options.settings }
    return await this.#monitor(user, { on, address }, settings, options.escalation)
  }

  /** Creates a monitor of the type `forward`, with its own phone. */
  async watchForward(name: string, address: string): Promise<Watched> {
    const where = { on: this.parts.lab.customer, address }
    return await this.#monitor(name, where, { kind: 'forward', target: { address }, ...timing })
  }

  /** Creates a monitor of a service, with its own phone. */
  async watchService(
    name: string,
    on: MailHost,
    settings: { kind: string; target: object },
  ): Promise<Watched> {
    return await this.#monitor(name, { on, address: '' }, { ...serviceTiming, ...settings })
  }

  async #monitor(
    name: string,
    where: { on: MailHost; address: string },
    settings: object,
    escalation: readonly { after_s: number }[] = [{ after_s: 0 }],
  ): Promise<Watched> {
    const { api, lab } = this.parts
    const { policyId, phones } = await this.#makePolicy(name, escalation)
    const body = { name, ...settings, escalation_policy_id: policyId }
    const { id } = await this.#make<{ id: string }>('monitors', body)
    const watched = new Watched({ api, sms: lab.sms, id, user: name, phones, ...where })
    this.#watched.add(watched)
    return watched
  }

  /** Deletes the monitor of a finished case, so that its messages add no load to other cases. */
  async unwatch(watched: Watched): Promise<void> {
    if (this.#watched.delete(watched)) await this.api.delete(`/v1/monitors/${watched.id}`)
  }

  async unwatchAll(): Promise<void> {
    await Promise.all([...this.#watched].map((watched) => this.unwatch(watched)))
  }

  /** Creates an escalation policy with a new phone for each step. */
  async #makePolicy(
    user: string,
    escalation: readonly { after_s: number }[],
  ): Promise<{ policyId: string; phones: string[] }> {
    const steps = []
    const phones: string[] = []
    for (const [index, { after_s }] of escalation.entries()) {
      const address = `+6140001${String(++this.#phones).padStart(4, '0')}`
      const contact = await this.#make<{ id: string }>('contacts', {
        name: `${user} ${index + 1}`,
        methods: [{ kind: 'sms', address }],
      })
      steps.push({ after_s, contact_ids: [contact.id] })
      phones.push(address)
    }
    const { id } = await this.#make<{ id: string }>('escalation-policies', { name: user, steps, repeat: 0 })
    return { policyId: id, phones }
  }

  /** Installs one user's responder: its configuration, and the .forward that runs it. */
  #installResponder(user: string, on: MailHost, { forward, responder }: MonitorOptions): void {
    const { lab, bundle } = this.parts
    const addresses = [`${user}@${on.domain}`]
    const config = { ...this.#responderConfig, addresses, state_dir: responderState(on, user), ...responder }
    const file = on.writeFor(user, 'responder.json', JSON.stringify(config), 0o644)
    const command = `"|env MAILSCOUT_RESPONDER_CONFIG=${file} ${lab.userNode} ${bundle}"`
    on.setForward(user, forward === 'keep' ? `\\${user}, ${command}` : command)
  }

  async probeOf(region: Region): Promise<Probe> {
    const probe = (await this.api.list<Probe>('/v1/probes?limit=500')).find(
      ({ return_address }) => return_address === returnAddress(region),
    )
    if (probe === undefined) throw new Error(`no probe has enrolled with ${returnAddress(region)}`)
    return probe
  }

  async awaitConnected(region: Region, withinMs = 90_000): Promise<void> {
    const connected = async () => (await this.probeOf(region)).state === 'connected'
    await until(`the probe in ${region} to be connected`, connected, { withinMs, everyMs: 500 })
  }

  #make<T>(collection: string, body: object): Promise<T> {
    return this.api.post<T>(`/v1/${collection}`, { customer_id: this.parts.customerId, ...body })
  }
}

export async function startProbe(lab: Lab, api: Api, region: Region | 'spare'): Promise<Program> {
  const { user, password, host } = lab.returnMailbox
  const mailbox = `imaps://${user}:${encodeURIComponent(password)}@${host}/INBOX`
  const env = { ...ownInbox(`${region}.probe.test`), ...(region === 'ap' && { MAILSCOUT_INBOX: mailbox }) }
  const center = { api, at: lab.host('coordinator') }
  return (await addProbe(lab, center, { name: `lab-${region}`, region, at: lab.host(region), env })).program
}

/**
 * The root keys that responders trust, and the allowed return domains. The API returns them only for a
 * monitor, so a temporary one is created.
 */
export async function fetchResponderConfig(api: Api, customer_id: string): Promise<ResponderConfig> {
  const body = {
    customer_id,
    name: 'for its configuration',
    kind: 'roundtrip',
    target: { address: referenceAddress },
  }
  const { id } = await api.post<{ id: string }>('/v1/monitors', body)
  const { config } = await api.get<{ config: ResponderConfig }>(`/v1/monitors/${id}/responder`)
  await api.delete(`/v1/monitors/${id}`)
  // Each responder names its own addresses.
  return { root_keys: config.root_keys, return_domains: config.return_domains }
}

/** Runs the responder as a separate mail system. */
export async function startReference(
  lab: Lab,
  responderConfig: ResponderConfig,
  environment: Record<string, string> = {},
): Promise<Program> {
  const file = join(lab.directory, 'reference.json')
  writeFileSync(
    file,
    JSON.stringify({ ...responderConfig, submit: 'mx', state_dir: join(lab.directory, 'reference-state') }),
  )
  const program = lab.programs.start({
    name: 'reference',
    at: lab.host('reference'),
    cwd: checkout,
    command: [process.execPath, 'responder/main.ts', 'sink', '--listen', '0.0.0.0:25'],
    env: { ...environment, MAILSCOUT_RESPONDER_CONFIG: file },
  })
  await awaitPort(lab.host('reference'), 25)
  return program
}
