/**
 * The lab's DNS. It is authoritative for the names below and answers NXDOMAIN for all others, with a TTL of
 * 0.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Host } from './network.ts'
import type { Program, Programs } from './processes.ts'

/**
 * Mail for `domain` goes to `exchanger`, a name of `host`. A backup has a priority above 10. The PTR record
 * has the first name that a host was given.
 */
export type MailDomain = {
  domain: string
  exchanger: string
  host: Pick<Host, 'address'>
  priority?: number
}

/** A DNS block list (RFC 5782). */
export const blockList = 'blocklist.test'

export class Dns {
  readonly #program: Program
  readonly #file: string
  #domains: MailDomain[] = []
  readonly #texts = new Map<string, string>()
  readonly #blocked: readonly Host[]

  /** `blocked` lists who is on the block list. */
  constructor(programs: Programs, host: Host, directory: string, blocked: readonly Host[]) {
    this.#blocked = blocked
    this.#file = join(directory, 'dnsmasq.conf')
    this.#program = programs.prepare({
      name: 'dnsmasq',
      at: host,
      command: ['/usr/sbin/dnsmasq', '--keep-in-foreground', `--conf-file=${this.#file}`],
    })
  }

  /** Adds mail domains. This restarts the server, so queries go unanswered for a few milliseconds. */
  async add(...domains: readonly MailDomain[]): Promise<void> {
    this.#domains.push(...domains)
    await this.#restart()
  }

  /** Deletes the records of these domains. Like `add`, this restarts the server. */
  async remove(...names: readonly string[]): Promise<void> {
    this.#domains = this.#domains.filter(({ domain }) => !names.includes(domain))
    await this.#restart()
  }

  /** Sets or replaces TXT records, keyed by name. Like `add`, this restarts the server. */
  async setTexts(texts: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, text] of Object.entries(texts)) this.#texts.set(name, text)
    await this.#restart()
  }

  async #restart(): Promise<void> {
    writeFileSync(this.#file, dnsmasqConfiguration(this.#domains, this.#texts, this.#blocked))
    await this.#program.stop()
    this.#program.start()
    await this.#program.awaitLog(/started, version/)
  }

  async stop(): Promise<void> {
    await this.#program.stop()
  }

  async start(): Promise<void> {
    this.#program.start()
    await this.#program.awaitLog(/started, version/)
  }
}

function dnsmasqConfiguration(
  domains: readonly MailDomain[],
  texts: ReadonlyMap<string, string>,
  blocked: readonly Host[],
): string {
  const records = domains.flatMap(({ domain, exchanger, host, priority = 10 }) => [
    `host-record=${exchanger},${host.address}`,
    `mx-host=${domain},${exchanger},${priority}`,
    `txt-record=${domain},"v=spf1 mx -all"`,
  ])
  for (const [name, text] of texts)
    records.push(`txt-record=${name},"${text.replace(/.{255}(?=.)/g, '$&","')}"`)
  const listed = blocked.flatMap(({ address }) => {
    const name = `${address.split('.').reverse().join('.')}.${blockList}`
    return [`address=/${name}/127.0.0.2`, `txt-record=${name},"Poor reputation, it has sent spam"`]
  })
  const fixed = [
    'user=root',
    // No pid file: there is one for the whole machine, and of two servers that start at once, one would fail.
    'pid-file',
    'no-resolv',
    'no-hosts',
    'local=/#/',
    'local-ttl=0',
    'neg-ttl=0',
    'cache-size=0',
    'log-facility=-',
  ]
  return `${[...fixed, ...listed, ...new Set(records)].join('\n')}\n`
}
