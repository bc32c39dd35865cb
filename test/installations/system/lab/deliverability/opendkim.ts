/** OpenDKIM: a milter that signs its host's outgoing mail, and a verifier for other signatures. */
import { generateKeyPairSync } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Host } from '../network.ts'
import { awaitPort, mustRunInside, type Program, type Programs } from '../processes.ts'
import { txt } from './signed-zones.ts'
import { reservedZones } from './unbound.ts'

const port = 8891
export const milter = `inet:127.0.0.1:${port}`

export class OpenDkim {
  readonly #host: Host
  readonly #directory: string
  readonly #program: Program
  /** Keyed by selector. All domains share the keys, because generating one is slow. */
  readonly #publicKeys = new Map<string, string>()

  constructor(programs: Programs, host: Host, directory: string, selectors: readonly string[]) {
    mkdirSync(directory, { recursive: true })
    this.#host = host
    this.#directory = directory
    for (const selector of selectors) {
      const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
      this.#write(`${selector}.pem`, privateKey.export({ type: 'pkcs8', format: 'pem' }).toString())
      this.#publicKeys.set(selector, publicKey.export({ type: 'spki', format: 'der' }).toString('base64'))
    }
    this.#write('resolver.conf', `server:\ndo-not-query-localhost: no\n${reservedZones}`)
    this.#write('opendkim.conf', signing(directory))
    this.#write('verify.conf', verifying(directory))
    const command = ['/usr/sbin/opendkim', '-f', '-x', join(directory, 'opendkim.conf')]
    this.#program = programs.prepare({ name: 'opendkim', at: host, command })
  }

  /** The DNS record for a domain that signs with this selector. */
  record(selector: string): string {
    return txt(`${selector}._domainkey`, this.key(selector))
  }

  key(selector: string): string {
    return `v=DKIM1; k=rsa; p=${this.#publicKeys.get(selector)}`
  }

  /**
   * `selectors` is keyed by domain. A running OpenDKIM reloads them in the background without deferring mail.
   */
  async signWith(selectors: ReadonlyMap<string, string>): Promise<void> {
    const keys = [...this.#publicKeys.keys()].map(
      (name) => `${name} %:${name}:${this.#directory}/${name}.pem`,
    )
    this.#write('keys', keys.join('\n'))
    this.#write('signing', [...selectors].map(([domain, selector]) => `${domain} ${selector}`).join('\n'))
    if (this.#program.alive) process.kill(this.#program.pid, 'SIGUSR1')
    else this.#program.start()
    await awaitPort(this.#host, port)
  }

  /**
   * OpenDKIM's verdict on a message, with the key from DNS. The milter is not used for this, because it
   * crashes when two threads read the resolver's configuration at once.
   */
  async verify(message: string): Promise<string> {
    const file = join(this.#directory, 'message')
    const configuration = join(this.#directory, 'verify.conf')
    writeFileSync(file, message)
    return await mustRunInside(this.#host, ['opendkim', '-x', configuration, '-t', file])
  }

  #write(name: string, text: string): void {
    writeFileSync(join(this.#directory, name), `${text}\n`)
  }
}

const signing = (directory: string): string => `Mode s
Socket inet:${port}@127.0.0.1
Canonicalization relaxed/relaxed
KeyTable file:${directory}/keys
SigningTable file:${directory}/signing
RequireSafeKeys no`

const verifying = (directory: string): string => `Mode v
Nameservers 127.0.0.1
ResolverConfiguration ${directory}/resolver.conf`
