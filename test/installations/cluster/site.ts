/**
 * The hosts of the cluster test, each a network namespace behind one router.
 *
 *   db1 db2 db3      a            b              eu us ap     outside
 *   etcd, Patroni    coordinator  coordinator,   probes       this process: mail systems, SMS gateway,
 *                                 HAProxy                     and the recorder of the probe link
 *
 * Coordinator a has all three hosts in its URL, and b goes through HAProxy.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { regions, type Site } from '../kills/installation.ts'
import { namespacePrefix } from '../system/lab/lab.ts'
import { Network } from '../system/lab/network.ts'
import { Programs } from '../system/lab/processes.ts'
import { Cluster, login } from './cluster.ts'
import { deployed, Node } from './node.ts'

const nodeNames = ['db1', 'db2', 'db3']
const ownHosts: readonly string[] = ['a', 'b', ...regions]

export class ClusterSite implements Site {
  readonly addresses = '10.77.0.0/16'
  readonly network: Network
  readonly cluster: Cluster
  readonly #programs: Programs

  constructor(runId: string, directory: string) {
    const names = [...nodeNames, ...ownHosts]
    const plans = [{ name: 'outside', hasThisProcess: true }, ...names.map((name) => ({ name }))]
    this.network = new Network(namespacePrefix(runId), 'outside', plans)
    const known = nodeNames.map((name) => `${this.network.host(name).address} ${name}\n`).join('')
    for (const name of names)
      writeFileSync(join(this.network.host(name).etc, 'hosts'), `127.0.0.1 localhost\n${known}`)
    this.#programs = new Programs(join(directory, 'cluster-logs'))
    this.cluster = new Cluster(
      nodeNames.map((name) => new Node(this.#programs, this.network.host(name), join(directory, name))),
    )
  }

  get database() {
    return this.cluster
  }

  hostOf(name: string) {
    return ownHosts.includes(name)
      ? this.network.host(name)
      : { address: this.network.host('outside').address }
  }

  databaseUrl(coordinator: 'a' | 'b'): string {
    return `postgres://${login}@${coordinator === 'a' ? nodeNames.join(',') : '127.0.0.1:5000'}/mailscout`
  }

  async start(): Promise<void> {
    const command = ['haproxy', '-db', '-f', deployed('haproxy.cfg')]
    this.#programs.start({ name: 'haproxy', at: this.network.host('b'), command })
    await this.cluster.start()
  }

  /** main.ts stops the servers together with their namespaces. */
  async stop(): Promise<void> {}
}
