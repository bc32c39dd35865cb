/** Three Patroni nodes, as their REST API shows them. */
import type { Life } from '../kills/history.ts'
import { until } from '../system/lab/until.ts'
import type { Node } from './node.ts'

export const login = 'mailscout:lab'
const patience = { withinMs: 120_000, everyMs: 250 }

export class Cluster {
  readonly nodes: readonly Node[]
  /** Each primary's period of service, from its first use by the coordinators until its failure. */
  readonly lives: Life[] = []

  constructor(nodes: readonly Node[]) {
    this.nodes = nodes
  }

  async start(): Promise<void> {
    this.lives.push({ startedMs: Date.now(), readyMs: null, endedMs: null })
    for (const node of this.nodes) node.start()
    await this.whole()
    const primary = await this.primary()
    await primary.administer(`create role mailscout login createrole password 'lab'`)
    await primary.administer('create database mailscout owner mailscout')
    this.noteServing()
  }

  primary(except?: Node): Promise<Node> {
    return this.#find('primary', except)
  }

  synchronousStandby(): Promise<Node> {
    return this.#find('synchronous')
  }

  /** Waits until the cluster can lose any node: both standbys follow the primary, one synchronously. */
  async whole(): Promise<void> {
    const streaming = `select count(*) from pg_stat_replication where state = 'streaming'`
    await until('two standbys', async () => (await (await this.primary()).administer(streaming)) === '2', {
      ...patience,
      everyMs: 1_000,
    })
    await this.synchronousStandby()
  }

  noteFailure(): void {
    const life = this.lives.at(-1)
    if (life !== undefined) life.endedMs = Date.now()
    this.lives.push({ startedMs: Date.now(), readyMs: null, endedMs: null })
  }

  noteServing(): void {
    const life = this.lives.at(-1)
    if (life !== undefined) life.readyMs ??= Date.now()
  }

  #find(role: 'primary' | 'synchronous', except?: Node): Promise<Node> {
    const asked = this.nodes.filter((node) => node !== except)
    const ifRight = async (node: Node) =>
      (await node.is(role)) ? node : Promise.reject(new Error('it is not'))
    return until(`a ${role} node`, () => Promise.any(asked.map(ifRight)), patience)
  }
}
