/** nsd with a root zone of its own and the zones below it, signed by ldns, with a TTL of 0. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Host } from '../network.ts'
import { mustRunInside, type Program, type Programs } from '../processes.ts'
import { until } from '../until.ts'

/** `records`: lines of a zone file. Change them or `isExpired`, then `publish`. */
export type Zone = {
  name: string
  records: string[]
  isExpired?: boolean
  isUnsigned?: boolean
  /** The signatures of this record type are left out. */
  withoutSignatureOf?: string
}

export class SignedZones {
  readonly host: Host
  readonly #directory: string
  readonly #root: Zone
  readonly #zones: readonly Zone[]
  readonly #keys: ReadonlyMap<Zone, string>
  readonly #nsd: Program
  #serial = 0

  /** `root` is named `.`, and delegates to `zones`. */
  constructor(programs: Programs, host: Host, directory: string, root: Zone, zones: readonly Zone[]) {
    mkdirSync(directory, { recursive: true })
    this.host = host
    this.#directory = directory
    this.#root = root
    this.#zones = zones
    const all = [root, ...zones]
    const keyOf = ({ name }: Zone) => this.#run('ldns-keygen', '-a', 'ECDSAP256SHA256', '-k', name).trim()
    this.#keys = new Map(all.map((zone) => [zone, keyOf(zone)]))
    const file = join(directory, 'nsd.conf')
    writeFileSync(file, configuration(host, directory, all))
    this.#nsd = programs.prepare({ name: 'nsd', at: host, command: ['/usr/sbin/nsd', '-d', '-c', file] })
  }

  get trustAnchorFile(): string {
    return this.#dsFile(this.#root)
  }

  /** Signs the zones as they are now, and resolves when they are served. */
  async publish(): Promise<void> {
    const serial = ++this.#serial
    const delegations = this.#zones.flatMap((zone) => [
      `${zone.name}. NS ns.test.`,
      ...(zone.isUnsigned ? [] : [readFileSync(this.#dsFile(zone), 'utf8').trim()]),
    ])
    for (const zone of this.#zones) this.#sign(zone, [])
    this.#sign(this.#root, [`ns.test. A ${this.host.address}`, ...delegations])
    if (this.#nsd.alive) process.kill(this.#nsd.pid, 'SIGHUP')
    else this.#nsd.start()
    // nsd switches to all zones of a reload at once.
    const ask = () => mustRunInside(this.host, ['drill', '-t', `@${this.host.address}`, '.', 'SOA'])
    await until('nsd to serve the zones', async () => (await ask()).includes(`admin.test. ${serial} `), {
      withinMs: 60_000,
    })
  }

  #sign(zone: Zone, more: readonly string[]): void {
    const start = [
      `$ORIGIN ${zone.name.replace(/\.?$/, '.')}`,
      `@ SOA ns.test. admin.test. ${this.#serial} 60 60 3600 0`,
      '@ NS ns.test.',
    ]
    // The TTL is on each line, because ldns treats "$TTL 0" as no default.
    const lines = [...start, ...zone.records, ...more].map((line) =>
      line.replace(/^([^$\s]+)\s+(IN\s+)?/, '$1 0 '),
    )
    const file = join(this.#directory, fileOf(zone))
    const served = `${file}.signed`
    writeFileSync(zone.isUnsigned ? served : file, `${lines.join('\n')}\n`)
    if (zone.isUnsigned) return
    const dates = zone.isExpired ? ['-i', '20200101', '-e', '20200201'] : []
    this.#run('ldns-signzone', ...dates, fileOf(zone), this.#keys.get(zone) ?? '')
    if (zone.withoutSignatureOf === undefined) return
    const signatures = new RegExp(`^.*\tRRSIG\t${zone.withoutSignatureOf} .*\n`, 'gm')
    writeFileSync(served, readFileSync(served, 'utf8').replace(signatures, ''))
  }

  #dsFile(zone: Zone): string {
    return join(this.#directory, `${this.#keys.get(zone)}.ds`)
  }

  #run(command: string, ...text: string[]): string {
    return execFileSync(command, text, { cwd: this.#directory, encoding: 'utf8' })
  }
}

const fileOf = ({ name }: Zone): string => `${name === '.' ? 'root' : name}.zone`

const configuration = (host: Host, directory: string, zones: readonly Zone[]): string => `server:
  ip-address: ${host.address}
  username: ""
  zonesdir: "${directory}"
  database: ""
  zonelistfile: "${directory}/zone.list"
  xfrdfile: ""
  xfrdir: "${directory}"
  pidfile: ""
  rrl-ratelimit: 0
remote-control:
  control-enable: no
${zones.map((zone) => `zone:\n  name: "${zone.name}"\n  zonefile: "${fileOf(zone)}.signed"`).join('\n')}
`

/** A TXT record of any length. */
export const txt = (name: string, text: string): string =>
  `${name} TXT ${(text.match(/.{1,255}/g) ?? []).map((part) => `"${part}"`).join(' ')}`
