/**
 * A host for unpacked programs. They see their packages overlaid on the machine's files, and a private /etc,
 * /run and /var with their own users.
 */
import { chownSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Host } from './network.ts'

export type SitePlan = {
  host: Host
  domain: string
  hostname: string
  certificateFile: string
  /** Created by the site. Every user must be able to reach it. */
  directory: string
  /** Where the packages were unpacked. */
  packages: string
}

export class Site {
  readonly host: Host
  readonly domain: string
  readonly hostname: string
  readonly #plan: SitePlan

  constructor(plan: SitePlan) {
    this.host = plan.host
    this.domain = plan.domain
    this.hostname = plan.hostname
    this.#plan = plan
    for (const folder of ['etc', 'run', 'var/lib', 'var/spool'])
      mkdirSync(this.#path(folder), { recursive: true })
    for (const file of ['passwd', 'group']) cpSync(join('/etc', file), this.#path(`etc/${file}`))
    cpSync(join(plan.host.etc, 'resolv.conf'), this.#path('etc/resolv.conf'))
  }

  /** Writes a file such as `etc/smtpd.conf`. */
  write(name: string, text: string, userId = 0): void {
    this.#write(name, text, userId, 0o644)
  }

  /** Writes key and certificate into one file that only this user can read, as the servers require. */
  writeCertificate(name: string, userId: number): void {
    this.#write(name, readFileSync(this.#plan.certificateFile, 'utf8'), userId, 0o600)
  }

  makeFolder(name: string, userId: number): void {
    mkdirSync(this.#path(name), { recursive: true })
    chownSync(this.#path(name), userId, userId)
  }

  /** Adds a system user, who can log in if there is a hash of a password. */
  addUser(name: string, id: number, hash = '*'): void {
    this.makeFolder(`home/${name}`, id)
    // Prepend, because the machine may have another user with that name.
    this.#prepend('etc/passwd', `${name}:${hash}:${id}:${id}::${this.#path(`home/${name}`)}:/bin/sh\n`)
    this.#prepend('etc/group', `${name}:x:${id}:\n`)
  }

  /** Wraps a command so that it runs with this site's view of the files. */
  command(...command: readonly string[]): string[] {
    const script = join(import.meta.dirname, 'inside/unpacked.sh')
    return ['/bin/sh', '-e', script, this.#plan.directory, this.#plan.packages, ...command]
  }

  #write(name: string, text: string, userId: number, mode: number): void {
    const file = this.#path(name)
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, text, { mode })
    chownSync(file, userId, userId)
  }

  #prepend(name: string, line: string): void {
    writeFileSync(this.#path(name), line + readFileSync(this.#path(name), 'utf8'))
  }

  #path(name: string): string {
    return join(this.#plan.directory, name)
  }
}
