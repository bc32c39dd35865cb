/**
 * The lab's network: one namespace for each host, all joined by a router.
 *
 *   near host:     eth0 ── veth ── router
 *   distant host:  eth0 ── veth ── router ── delay (TUN and delay.py) ── router
 *
 * Addresses 10.77.N.2/24 and 10.77.N.3/24 exist only inside the namespaces. The machine's own network is
 * neither changed nor reachable.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { signalIfAlive } from '../../../support/processes.ts'
import { Faults } from './faults.ts'
import type { Programs } from './processes.ts'

export type Host = {
  name: string
  address: string
  /** A second address of this host, for a mail server that must fail on its own. */
  otherAddress: string
  /** Every packet from and to this host is delayed this long, each way. */
  delayMs: number
  namespace: string
  /** Programs of this host see the files here as /etc/… (`ip netns exec` binds them). */
  etc: string
}

/** `hasThisProcess`: only for a process that was started in an empty namespace, which becomes the host. */
export type HostPlan = { name: string; delayMs?: number; hasThisProcess?: boolean }

const python = '/usr/bin/python3'
const delayTable = 100

export class Network {
  readonly faults: Faults
  readonly prefix: string
  readonly #nameserver: string
  readonly #hosts = new Map<string, Host>()

  /** `prefix` starts the name of every namespace of this run; `nameserver` is the host that runs DNS. */
  constructor(prefix: string, nameserver: string, plans: readonly HostPlan[]) {
    this.prefix = prefix
    this.#nameserver = addressOf(plans.findIndex((plan) => plan.name === nameserver) + 1)
    makeNamespace(this.routerNamespace)
    ip(this.routerNamespace, [
      'tuntap add dev delay mode tun',
      'link set delay up',
      `route add default dev delay table ${delayTable}`,
    ])
    // Delayed packets continue by the ordinary table, or they would be delayed for ever.
    ip(this.routerNamespace, ['rule add priority 100 iif delay lookup main'])
    setKernel(this.routerNamespace, ['net/ipv4/ip_forward=1'])
    this.faults = new Faults(this.routerNamespace)
    for (const plan of plans) this.addHost(plan)
  }

  get routerNamespace(): string {
    return `${this.prefix}net`
  }

  /** Delays are fixed when the lab starts, so a host added later has none. */
  async startDelays(programs: Programs): Promise<void> {
    const far = [...this.#hosts.values()].filter((host) => host.delayMs > 0)
    const delay = programs.start({
      name: 'delay',
      at: { namespace: this.routerNamespace },
      command: [
        python,
        join(import.meta.dirname, 'inside/delay.py'),
        'delay',
        ...far.map((host) => `${host.address}=${host.delayMs}`),
      ],
    })
    await delay.awaitLog(/holding packets back/)
  }

  host(name: string): Host {
    const host = this.#hosts.get(name)
    if (host === undefined) throw new Error(`the lab has no host ${name}`)
    return host
  }

  addHost({ name, delayMs = 0, hasThisProcess = false }: HostPlan): Host {
    const number = this.#hosts.size + 1
    const namespace = `${this.prefix}${name}`
    const addresses = { address: addressOf(number), otherAddress: `10.77.${number}.3` }
    const host = { name, ...addresses, delayMs, namespace, etc: etcOf(namespace) }
    const gateway = `10.77.${number}.1`
    mkdirSync(host.etc, { recursive: true })
    writeFileSync(
      join(host.etc, 'resolv.conf'),
      `nameserver ${this.#nameserver}\noptions timeout:2 attempts:2\n`,
    )
    makeNamespace(namespace, hasThisProcess)
    ip(namespace, [`link add eth0 type veth peer name h${number} netns ${this.routerNamespace}`])
    ip(namespace, [
      `address add ${host.address}/24 dev eth0`,
      `address add ${host.otherAddress}/24 dev eth0`,
      'link set eth0 up',
      `route add default via ${gateway}`,
    ])
    ip(this.routerNamespace, [`address add ${gateway}/24 dev h${number}`, `link set h${number} up`])
    if (delayMs > 0) {
      ip(this.routerNamespace, [
        `rule add priority 200 iif h${number} lookup ${delayTable}`,
        `rule add priority 200 to ${host.address} lookup ${delayTable}`,
      ])
    }
    this.#hosts.set(name, host)
    return host
  }

  /**
   * Adds an address outside the private networks. It is for documentation (RFC 5737), and leads nowhere else.
   */
  addPublicAddress(host: Host): string {
    const address = `198.51.100.${host.address.split('.')[2]}`
    ip(host.namespace, [`address add ${address}/32 dev eth0`])
    ip(this.routerNamespace, [`route add ${address}/32 via ${host.address}`])
    return address
  }

  /** Adds an address to a host, and returns it. `last` is its last octet, 4 or higher. */
  addAddress(host: Host, last: number): string {
    const address = host.address.replace(/\d+$/, String(last))
    ip(host.namespace, [`address add ${address}/24 dev eth0`])
    return address
  }
}

/** Kills every process in the namespaces whose names begin with `prefix`, and removes these namespaces. */
export function removeNamespaces(prefix: string): void {
  for (const namespace of namespacesOf(prefix)) {
    try {
      for (let round = 0; round < 50 && killAllIn(namespace) > 0; round++) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20)
      }
      execFileSync('ip', ['netns', 'delete', namespace], { stdio: 'pipe' })
    } catch (error) {
      // Another run, started at the same time, may have swept the same leftovers.
      if (namespacesOf(prefix).includes(namespace)) throw error
    }
    rmSync(etcOf(namespace), { recursive: true, force: true })
  }
}

export function namespacesOf(prefix: string): string[] {
  const listed = execFileSync('ip', ['netns', 'list'], { encoding: 'utf8' })
  return listed
    .split('\n')
    .map((line) => line.split(' ')[0] ?? '')
    .filter((name) => name.startsWith(prefix))
}

/** The process ids in a namespace, without zombies. */
export function processesIn(namespace: string): number[] {
  return execFileSync('ip', ['netns', 'pids', namespace], { encoding: 'utf8', stdio: 'pipe' })
    .split('\n')
    .filter(Boolean)
    .map(Number)
}

/**
 * Kills the processes in a namespace of the lab: only the lab can have put them, or their parents, there.
 * Returns how many were found.
 */
export function killAllIn(namespace: string): number {
  const pids = processesIn(namespace)
  for (const pid of pids) signalIfAlive(pid, 'SIGKILL')
  return pids.length
}

function makeNamespace(namespace: string, hasThisProcess = false): void {
  const how = hasThisProcess ? ['attach', namespace, String(process.pid)] : ['add', namespace]
  execFileSync('ip', ['netns', ...how])
  setKernel(namespace, [
    'net/ipv6/conf/all/disable_ipv6=1',
    'net/ipv4/conf/all/rp_filter=0',
    'net/ipv4/conf/default/rp_filter=0',
  ])
  ip(namespace, ['link set lo up'])
}

/** Kernel settings of a namespace, written through /proc, because not every machine has `sysctl`. */
function setKernel(namespace: string, settings: readonly string[]): void {
  const script = settings
    .map((setting) => setting.replace(/^(.*)=(.*)$/, 'echo $2 > /proc/sys/$1'))
    .join('\n')
  execFileSync('ip', ['netns', 'exec', namespace, 'sh', '-e'], { input: script })
}

function ip(namespace: string, commands: readonly string[]): void {
  execFileSync('ip', ['-n', namespace, '-batch', '-'], { input: `${commands.join('\n')}\n` })
}

function addressOf(number: number): string {
  return `10.77.${number}.2`
}

function etcOf(namespace: string): string {
  return join('/etc/netns', namespace)
}
