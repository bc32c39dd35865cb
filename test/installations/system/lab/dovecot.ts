/**
 * Dovecot beside the Postfix of a mail host: it serves the users' Maildirs over IMAPS on port 993, and as
 * further settings say.
 */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { MailHost } from './mail-host.ts'
import { mustRunInside, type Program, type Programs } from './processes.ts'

export class Dovecot {
  readonly #program: Program
  readonly #mailHost: MailHost
  readonly #passwords: string
  readonly #file: string
  readonly #settings: string

  constructor(programs: Programs, mailHost: MailHost, directory: string, name = mailHost.host.name) {
    mkdirSync(directory, { recursive: true })
    this.#mailHost = mailHost
    this.#passwords = join(directory, 'passwords')
    writeFileSync(this.#passwords, '')
    this.#file = join(directory, 'dovecot.conf')
    this.#settings = dovecotConfiguration(directory, this.#passwords, mailHost.certificateFile)
    writeFileSync(this.#file, this.#settings)
    this.#program = programs.prepare({
      name: `dovecot-${name}`,
      at: mailHost.host,
      command: ['/usr/sbin/dovecot', '-F', '-c', this.#file],
    })
  }

  /** Sets extra settings, which override the defaults above and replace any earlier extra settings. */
  async configure(settings: string): Promise<void> {
    writeFileSync(this.#file, this.#settings + settings)
    if (this.#program.alive)
      await mustRunInside(this.#mailHost.host, ['/usr/sbin/dovecot', '-c', this.#file, 'reload'])
  }

  /** Sets or replaces the password of a user of the mail host. */
  setPassword(user: string, password: string): void {
    const lines = readFileSync(this.#passwords, 'utf8').split('\n')
    const others = lines.filter((line) => line !== '' && !line.startsWith(`${user}:`))
    // Renamed, so that a login meanwhile does not find an empty file.
    writeFileSync(`${this.#passwords}.new`, [...others, `${user}:{PLAIN}${password}`, ''].join('\n'))
    renameSync(`${this.#passwords}.new`, this.#passwords)
  }

  async start(): Promise<void> {
    // It writes this line once it listens.
    await this.#program.start().awaitLog(/starting up/)
  }

  log(): string {
    return this.#program.log()
  }

  async stop(): Promise<void> {
    await this.#program.stop()
  }
}

function dovecotConfiguration(directory: string, passwords: string, certificateFile: string): string {
  return `base_dir = ${directory}/run
state_dir = ${directory}/state
log_path = /dev/stderr
protocols = imap
# The hosts have no IPv6. Dovecot would count that listener nevertheless, and leave another one unserved.
listen = *
ssl = required
ssl_cert = <${certificateFile}
ssl_key = <${certificateFile}
mail_location = maildir:~/Maildir
# Tests open several connections as one user from one address: that is no attack.
mail_max_userip_connections = 100
namespace inbox {
  inbox = yes
  mailbox Junk {
    auto = create
    special_use = \\Junk
  }
}
service imap-login {
  inet_listener imap {
    port = 0
  }
  inet_listener imaps {
    port = 993
  }
}
passdb {
  driver = passwd-file
  args = scheme=PLAIN username_format=%u ${passwords}
}
userdb {
  driver = passwd
}
`
}
