/** Dedicated PostgreSQL servers for a test, on loopback: with TLS, or as primary and standby. */
import { execFileSync } from 'node:child_process'
import { chmodSync, chownSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLogger as logger } from '../../../common/log.ts'
import { systemRuntime as runtime } from '../../../common/runtime.ts'
import { connect, type DatabaseAddress } from '../../../coordinator/store/db/connection.ts'
import { type EmbeddedPostgres, startEmbeddedPostgres } from '../../../coordinator/store/embedded/embedded.ts'
import { freePort } from '../../../demo/free-port.ts'
import { adminSession } from './address.ts'

/** Runs statements on a connection of their own. */
export async function ask(address: DatabaseAddress, statements: string): Promise<unknown[]> {
  const sql = connect(address, { ...adminSession, connectionsMax: 1 })
  try {
    return [...(await sql.unsafe(statements))]
  } finally {
    await sql.end({ timeout: 1 })
  }
}

export class TcpPostgres {
  readonly directory = mkdtempSync(join(tmpdir(), 'mailscout-postgres-'))
  readonly #data = join(this.directory, 'postgres/data')
  #server: EmbeddedPostgres | undefined
  port = 0

  async start(settings: Record<string, string> = {}): Promise<this> {
    // As root, the server runs as another user, who needs access to the folder.
    chmodSync(this.directory, 0o755)
    this.port ||= await freePort()
    this.#server = await startEmbeddedPostgres({
      dataDir: this.directory,
      programPath: process.env.PATH,
      logger,
      runtime,
      settings: { fsync: 'off', listen_addresses: '127.0.0.1,::1', port: String(this.port), ...settings },
    })
    return this
  }

  /** The superuser's address. */
  get socket(): DatabaseAddress {
    if (this.#server === undefined) throw new Error('the server is not running')
    return { ...this.#server.connection, port: this.port }
  }

  administer(statements: string): Promise<unknown[]> {
    return ask(this.socket, statements)
  }

  /** Writes into the data folder, against which relative paths in the settings are resolved. */
  write(files: Record<string, string>): void {
    const { uid, gid } = statSync(this.#data)
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(this.#data, name), text, { mode: 0o600 })
      chownSync(join(this.#data, name), uid, gid)
    }
  }

  /** A standby with the data of this server, which must be stopped. It does not follow later changes. */
  standby(): TcpPostgres {
    const copy = new TcpPostgres()
    execFileSync('cp', ['-a', join(this.directory, 'postgres'), copy.directory])
    copy.write({ 'standby.signal': '' })
    return copy
  }

  async stop(): Promise<void> {
    await this.#server?.stop()
  }

  async remove(): Promise<void> {
    await this.stop()
    rmSync(this.directory, { recursive: true, force: true })
  }
}
