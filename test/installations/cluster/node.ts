/** One database host: etcd and Patroni with the files of deploy/cluster, filled in as the guide says. */
import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseEnv } from 'node:util'
import { parse, stringify } from 'yaml'
import { idsOfPostgres, postgresPrograms } from '../system/lab/database.ts'
import { type Host, killAllIn } from '../system/lab/network.ts'
import { mustRunInside, type Program, type Programs } from '../system/lab/processes.ts'
import { until } from '../system/lab/until.ts'

export const deployed = (name: string): string => join(import.meta.dirname, '../../../deploy/cluster', name)

export class Node {
  readonly host: Host
  readonly #directory: string
  readonly #configuration: string
  readonly #env: Record<string, string>
  readonly #servers: readonly Program[]

  constructor(programs: Programs, host: Host, directory: string) {
    this.host = host
    this.#directory = directory
    this.#configuration = join(directory, 'patroni.yml')
    const { uid, gid } = idsOfPostgres()
    mkdirSync(directory)
    chownSync(directory, uid, gid)
    writeFileSync(this.#configuration, patroniConfiguration(directory))
    this.#env = { ...environmentOf('patroni.env', host.name), HOME: directory }
    const shared = { at: host, user: 'postgres', cwd: directory }
    const etcd = { ...environmentOf('etcd.env', host.name), ETCD_DATA_DIR: join(directory, 'etcd') }
    const patroni = ['patroni', this.#configuration]
    this.#servers = [
      programs.prepare({ ...shared, name: `etcd-${host.name}`, command: ['etcd'], env: etcd }),
      programs.prepare({ ...shared, name: `patroni-${host.name}`, command: patroni, env: this.#env }),
    ]
  }

  start(): void {
    for (const server of this.#servers) server.start()
  }

  /** Kills all processes of the host at once. */
  async kill(): Promise<void> {
    await until(`the end of ${this.host.name}`, () => killAllIn(this.host.namespace) === 0, {
      withinMs: 10_000,
    })
  }

  async is(role: 'primary' | 'synchronous'): Promise<boolean> {
    const url = `http://${this.host.address}:8008/${role}`
    const answer = await fetch(url, { method: 'OPTIONS', signal: AbortSignal.timeout(2_000) })
    return answer.ok
  }

  async switchOver(successor: Node): Promise<void> {
    const command = ['patronictl', '-c', this.#configuration, 'switchover', '--force', '--candidate']
    await mustRunInside(this.host, [...command, successor.host.name], { user: 'postgres', env: this.#env })
  }

  /** Runs a statement as the superuser. */
  async administer(statement: string): Promise<string> {
    const psql = [join(postgresPrograms(), 'psql'), '-h', this.#directory, '-XAtc', statement]
    return (await mustRunInside(this.host, psql, { user: 'postgres' })).trim()
  }
}

function environmentOf(file: string, name: string): Record<string, string> {
  const text = readFileSync(deployed(file), 'utf8')
    .replace(/^(\w+=(?:http:\/\/)?)db1(:\d+)?$/gm, `$1${name}$2`)
    .replace(/PASSWORD=$/gm, 'PASSWORD=lab')
  return parseEnv(text) as Record<string, string>
}

/** The three nodes share one machine, so each needs its own paths, and none may arm its watchdog. */
function patroniConfiguration(directory: string): string {
  const configuration = parse(readFileSync(deployed('patroni.yml'), 'utf8'))
  const { postgresql } = configuration
  postgresql.bin_dir = postgresPrograms()
  postgresql.data_dir = join(directory, 'data')
  postgresql.pgpass = join(directory, 'pgpass')
  postgresql.parameters.unix_socket_directories = directory
  return stringify({ ...configuration, watchdog: { mode: 'off' } }, { version: '1.1' })
}
