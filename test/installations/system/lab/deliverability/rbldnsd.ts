/** rbldnsd with one blocklist that works and three that do not. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Host } from '../network.ts'
import type { Program, Programs } from '../processes.ts'

export const blocklists = {
  working: 'bl.test',
  listsEverything: 'everything.test',
  answersErrorCode: 'error-code.test',
  refusesQueries: 'refusing.test',
}

const testEntry = '127.0.0.2'

export class Rbldnsd {
  /** It answers REFUSED for every zone but its lists. */
  readonly address: string
  readonly #directory: string
  readonly #program: Program

  constructor(programs: Programs, host: Host, directory: string) {
    mkdirSync(directory, { recursive: true })
    this.address = host.otherAddress
    this.#directory = directory
    const everybody = '0.0.0.0/1\n128.0.0.0/1'
    this.#write('everything', everybody)
    this.#write('error-code', `:127.255.255.254:\n${everybody}`)
    this.#write('refusing', '10.0.0.0/8 :refuse')
    const zones = [
      `${blocklists.working}:ip4set:listed`,
      `${blocklists.listsEverything}:ip4trie:everything`,
      `${blocklists.answersErrorCode}:ip4trie:error-code`,
      `${blocklists.refusesQueries}:ip4trie:everything`,
      `${blocklists.refusesQueries}:acl:refusing`,
    ]
    const options = ['-n', '-u', 'nobody', '-t', '1', '-b', this.address, '-w', directory]
    const command = ['/usr/sbin/rbldnsd', ...options, ...zones]
    this.#program = programs.prepare({ name: 'rbldnsd', at: host, command })
  }

  /** For the parent zone. */
  get delegations(): string[] {
    const servers = Object.values(blocklists).map((zone) => `${zone}. NS lists.test.`)
    return [`lists.test. A ${this.address}`, ...servers]
  }

  /** Resolves when the working list has these addresses and no others. */
  async serve(addresses: readonly string[]): Promise<void> {
    this.#write('listed', [testEntry, ...addresses].join('\n'))
    await this.#program.stop()
    this.#program.start()
    await this.#program.awaitLog(/started/)
  }

  #write(name: string, text: string): void {
    writeFileSync(join(this.#directory, name), `${text}\n`)
  }
}
