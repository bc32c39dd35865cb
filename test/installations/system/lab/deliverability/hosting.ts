/**
 * A mail provider with many domains, in a DNS tree of its own beside the lab's. Each domain is described by a
 * `DomainSetup`, and `apply` makes the servers follow these.
 *
 *   hosting: Postfix, OpenDKIM, the MTA-STS policies      names: nsd, rbldnsd
 *   hosting and each probe's host: unbound
 */
import { createHash, X509Certificate } from 'node:crypto'
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../lab.ts'
import { MailHost } from '../mail-host.ts'
import type { Host } from '../network.ts'
import { mustRunInside, type Programs } from '../processes.ts'
import { milter, OpenDkim } from './opendkim.ts'
import { Rbldnsd } from './rbldnsd.ts'
import { SignedZones, txt, type Zone } from './signed-zones.ts'
import { Unbound } from './unbound.ts'

export const exchanger = 'mail.hosting.test'

/** Postfix transports. `footer` sends from the usual address; `second` and `third` each have their own. */
type Transport = 'smtp' | 'footer' | 'second' | 'third'

export type DomainSetup = {
  /** `SECOND` stands for the address of that transport. */
  spf: string[]
  dmarc: string[]
  signsWith: 's1' | 's2'
  publishedKeys: string[]
  transport: Transport
  /** The host that an enforced MTA-STS policy allows. Only for a domain that had a policy at the start. */
  policyMx?: string
  /** With it, the domain has an MX name of its own. */
  tlsa?: 'current' | 'stale'
  hasExpiredSignatures?: boolean
  /** The address that it sends from is on the working blocklist. */
  isListed?: boolean
  /** The probe's host whose resolver gets REFUSED for this zone, and so answers SERVFAIL. */
  failsAt?: string
}
export type Domains = ReadonlyMap<string, DomainSetup>

export class Hosting {
  readonly mailHost: MailHost
  readonly dkim: OpenDkim
  /** For records outside the hosted domains. They are published by the next `apply`. */
  readonly root: Zone
  readonly #lab: Lab
  readonly #programs: Programs
  readonly #directory: string
  readonly #addresses: Record<Transport, string>
  readonly #zones: Zone[]
  readonly #names: SignedZones
  readonly #lists: Rbldnsd
  readonly #resolvers: Map<string, Unbound>

  /** Each of `probeHosts` gets the return domain `NAME.probe.test`. */
  constructor(lab: Lab, programs: Programs, domains: readonly string[], probeHosts: readonly Host[]) {
    const directory = join(lab.directory, 'hosting')
    mkdirSync(join(directory, 'policies'), { recursive: true })
    this.#lab = lab
    this.#programs = programs
    this.#directory = directory
    const host = lab.network.addHost({ name: 'hosting' })
    const names = lab.network.addHost({ name: 'names' })
    const second = host.otherAddress
    const third = lab.network.addAddress(host, 4)
    this.#addresses = { smtp: host.address, footer: host.address, second, third }
    const certificateFile = lab.authority.issue(exchanger)
    const plan = { host, hostname: exchanger, domain: 'hosting.test', certificateFile }
    this.mailHost = new MailHost({ ...plan, directory: join(directory, 'postfix') }, programs)
    this.dkim = new OpenDkim(programs, host, join(directory, 'opendkim'), ['s1', 's2'])
    this.#lists = new Rbldnsd(programs, names, join(directory, 'lists'))
    const records = [
      ...this.#lists.delegations,
      ...bothWays(exchanger, host.address),
      ...bothWays('second.hosting.test', second),
      ...bothWays('third.hosting.test', third),
      ...probeHosts.flatMap(({ name, address }) => [
        ...bothWays(`${name}.probe.test`, address),
        `${name}.probe.test. MX 10 ${name}.probe.test.`,
      ]),
    ]
    this.root = { name: '.', records }
    this.#zones = domains.map((name) => ({ name, records: [] }))
    this.#names = new SignedZones(programs, names, join(directory, 'zones'), this.root, this.#zones)
    const resolverOf = (at: Host) => new Unbound(programs, at, directory, this.#names)
    this.#resolvers = new Map([host, ...probeHosts].map((at) => [at.name, resolverOf(at)]))
  }

  async start(domains: Domains): Promise<void> {
    const { smtp, second, third } = this.#addresses
    // Applied after the milter has signed. The reply's timestamp block stays intact, so that the round trip
    // passes.
    const footer = 'smtp_body_checks=regexp:{{/BEGIN.*STAMP/ PREPEND This message is confidential.}}'
    const transports = {
      footer: `-o {${footer}} -o smtp_bind_address=${smtp}`,
      second: `-o smtp_bind_address=${second}`,
      third: `-o smtp_bind_address=${third}`,
    }
    const services = Object.entries(transports).map(
      ([name, options]) => `${name}/unix=${name} unix - - n - - smtp ${options}`,
    )
    await this.#postconf('-M', ...services)
    const destinations = `mydestination=$mydomain,${[...domains.keys()].join(',')}`
    await this.#postconf(destinations, `non_smtpd_milters=${milter}`)
    const policyHosts = [...domains].flatMap(([name, { policyMx }]) => (policyMx ? `mta-sts.${name}` : []))
    const web = this.#programs.start({
      name: 'policies',
      at: this.mailHost.host,
      command: [
        process.execPath,
        join(import.meta.dirname, '../inside/serve-policies.ts'),
        join(this.#directory, 'policies'),
        ...policyHosts.map((name) => `${name}=${this.#lab.authority.issue(name)}`),
      ],
    })
    await this.apply(domains)
    await Promise.all([this.mailHost.start(), web.awaitLog(/serving policies/)])
  }

  async apply(domains: Domains): Promise<void> {
    const all = [...domains]
    for (const zone of this.#zones) {
      const setup = domains.get(zone.name)
      if (setup === undefined) throw new Error(`no setup for ${zone.name}`)
      Object.assign(zone, { records: this.#recordsOf(setup), isExpired: setup.hasExpiredSignatures })
      if (setup.policyMx !== undefined) this.#writePolicy(zone.name, setup.policyMx)
    }
    const listed = all.flatMap(([, setup]) => (setup.isListed ? this.#addresses[setup.transport] : []))
    await Promise.all([this.#names.publish(), this.#lists.serve(listed)])
    for (const [host, resolver] of this.#resolvers) {
      const failing = all.filter(([, { failsAt }]) => failsAt === host)
      await resolver.load(Object.fromEntries(failing.map(([name]) => [name, this.#lists.address])))
    }
    await this.dkim.signWith(new Map(all.map(([name, { signsWith }]) => [name, signsWith])))
    const routes = all.map(([name, { transport }]) => `@${name}=${transport}:`)
    await this.#postconf(`sender_dependent_default_transport_maps=inline:{${routes.join(',')}}`)
    if (this.mailHost.running) await mustRunInside(this.mailHost.host, ['postfix', 'reload'])
  }

  #recordsOf({ spf, dmarc, publishedKeys, policyMx, tlsa }: DomainSetup): string[] {
    const { smtp, second } = this.#addresses
    const { publicKey } = new X509Certificate(readFileSync(this.mailHost.certificateFile))
    const key = tlsa === 'stale' ? 'the key before' : publicKey.export({ type: 'spki', format: 'der' })
    const hash = createHash('sha256').update(key).digest('hex')
    return [
      ...(tlsa
        ? ['@ MX 10 mx', `mx A ${smtp}`, `_25._tcp.mx TLSA 3 1 1 ${hash}`]
        : [`@ MX 10 ${exchanger}.`]),
      ...spf.map((text) => txt('@', text.replace('SECOND', second))),
      ...dmarc.map((text) => txt('_dmarc', text)),
      ...publishedKeys.map((selector) => this.dkim.record(selector)),
      ...(policyMx ? [txt('_mta-sts', `v=STSv1; id=${policyMx.split('.')[0]}`), `mta-sts A ${smtp}`] : []),
    ]
  }

  #writePolicy(domain: string, mx: string): void {
    const file = join(this.#directory, 'policies', `mta-sts.${domain}`)
    writeFileSync(`${file}.new`, `version: STSv1\nmode: enforce\nmx: ${mx}\nmax_age: 86400\n`)
    renameSync(`${file}.new`, file)
  }

  async #postconf(...text: string[]): Promise<void> {
    await mustRunInside(this.mailHost.host, ['postconf', '-e', ...text])
  }
}

const bothWays = (name: string, address: string): string[] => [
  `${name}. A ${address}`,
  `${address.split('.').reverse().join('.')}.in-addr.arpa. PTR ${name}.`,
]
