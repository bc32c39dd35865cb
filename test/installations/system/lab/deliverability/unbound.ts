/** A validating resolver for the programs of one host. It knows only the root of `SignedZones`. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Host } from '../network.ts'
import type { Program, Programs } from '../processes.ts'
import { until } from '../until.ts'
import type { SignedZones } from './signed-zones.ts'

/** Unbound answers for these itself unless it is told not to. */
export const reservedZones = 'local-zone: "test." nodefault\nlocal-zone: "10.in-addr.arpa." nodefault'

export class Unbound {
  readonly #program: Program
  readonly #file: string
  readonly #zones: SignedZones

  constructor(programs: Programs, host: Host, directory: string, zones: SignedZones) {
    this.#zones = zones
    this.#file = join(directory, `unbound-${host.name}.conf`)
    writeFileSync(join(host.etc, 'resolv.conf'), 'nameserver 127.0.0.1\n')
    const command = ['/usr/sbin/unbound', '-d', '-d', '-p', '-c', this.#file]
    this.#program = programs.prepare({ name: `unbound-${host.name}`, at: host, command })
  }

  /**
   * Starts it, or empties its cache: whatever the TTL, it remembers a failed validation for a minute.
   * @param misdirected By zone, an address to ask in place of the zone's name server.
   */
  async load(misdirected: Record<string, string> = {}): Promise<void> {
    const stubs = Object.entries({ '.': this.#zones.host.address, ...misdirected })
    writeFileSync(this.#file, configuration(this.#zones.trustAnchorFile, stubs))
    const starts = () => this.#program.log().split('start of service').length - 1
    const before = this.#program.alive ? starts() : 0
    if (this.#program.alive) process.kill(this.#program.pid, 'SIGHUP')
    else this.#program.start()
    await until(`${this.#program.spec.name} to serve`, () => starts() > before, { withinMs: 60_000 })
  }
}

const configuration = (trustAnchorFile: string, stubs: readonly [string, string][]): string => `server:
interface: 127.0.0.1
username: ""
chroot: ""
use-syslog: no
do-ip6: no
val-log-level: 2
trust-anchor-file: "${trustAnchorFile}"
trust-anchor-signaling: no
qname-minimisation: no
cache-max-ttl: 0
cache-max-negative-ttl: 0
${reservedZones}
${stubs.map(([zone, address]) => `stub-zone:\nname: "${zone}"\nstub-addr: ${address}`).join('\n')}
`
