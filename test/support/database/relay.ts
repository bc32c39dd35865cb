/**
 * A relay between a client and PostgreSQL that simulates a database failure in the middle of an operation.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { join } from 'node:path'
import type { DatabaseAddress } from '../../../coordinator/store/db/connection.ts'

const sslRequestBytes = 8

/** When the chosen statement is first seen, the relay drops all connections and refuses the next ones. */
export class DatabaseRelay {
  readonly #server: Server
  readonly #sockets = new Set<Socket>()
  /** The startup message of each client, which names its pool. */
  readonly #startups = new Map<Socket, string>()
  readonly #silenced = new WeakSet<Socket>()
  readonly #statement: string | null
  /** How many more connections are refused, or null if the statement has not been seen yet. */
  refusing: number | null = null
  /** Where new connections go. */
  target: DatabaseAddress
  /** Settings that new connections lose, as behind a pooler that hands out another session. */
  ignoredParameters: readonly string[] = []
  /** How many statements have been relayed, counted by the Sync message that ends each. */
  statements = 0

  private constructor(target: DatabaseAddress, statement: string | null) {
    this.target = target
    this.#statement = statement
    this.#server = createServer((client) => {
      if (this.refusing !== null && this.refusing > 0) {
        this.refusing -= 1
        client.destroy()
        return
      }
      this.#pass(client, connectTo(this.target))
    })
  }

  /** `statement` is part of the statement's text. If it is null, only `drop` cuts the connections. */
  static async before(target: DatabaseAddress, statement: string | null): Promise<DatabaseRelay> {
    const relay = new DatabaseRelay(target, statement)
    relay.#server.listen(0, '127.0.0.1')
    await once(relay.#server, 'listening')
    return relay
  }

  get url(): string {
    const { port } = this.#server.address() as AddressInfo
    return `postgres://${userOf(this.target)}@127.0.0.1:${port}/${nameOf(this.target)}`
  }

  /** Cuts all connections and lets new ones through. Resolves when none of the old ones is left. */
  async drop(): Promise<void> {
    const closed = [...this.#sockets].map((socket) => once(socket, 'close'))
    this.#cut()
    await Promise.all(closed)
  }

  /** Makes this pool's open connections discard all traffic without closing. New ones work. */
  silence(pool = ''): void {
    for (const [client, startup] of this.#startups)
      if (startup.includes(`mailscout ${pool}`)) this.#silenced.add(client)
  }

  close(): void {
    this.#server.close()
    this.#cut()
  }

  #pass(client: Socket, server: Socket): void {
    for (const socket of [client, server]) {
      this.#sockets.add(socket)
      socket.on('error', () => socket.destroy())
      socket.on('close', () => this.#sockets.delete(socket))
    }
    client.on('data', (bytes: Buffer) => {
      if (this.#silenced.has(client)) return
      this.statements += bytes.toString('latin1').split('S\0\0\0\x04').length - 1
      // TLS would hide the statements.
      if (!this.#startups.has(client) && bytes.length === sslRequestBytes) client.write('N')
      else if (!this.#startups.has(client)) {
        this.#startups.set(client, bytes.toString())
        server.write(this.#rewriteStartup(bytes))
      } else if (this.#statement !== null && this.refusing === null && bytes.includes(this.#statement)) {
        this.refusing = 1
        this.#cut()
      } else server.write(this.#loseSettings(bytes))
    })
    server.on('data', (bytes) => this.#silenced.has(client) || client.write(bytes))
    client.on('close', () => server.destroy())
    server.on('close', () => this.#silenced.has(client) || client.destroy())
  }

  /** The message is its length, the protocol version, and names and values that each end with a zero. */
  #rewriteStartup(message: Buffer): Buffer {
    const pairs = [...message.toString('utf8', 8).matchAll(/([^\0]+)\0([^\0]*)\0/g)].map(
      ([, name, value]) => `${name}\0${name === 'database' ? nameOf(this.target) : value}\0`,
    )
    const rewritten = Buffer.concat([message.subarray(0, 8), Buffer.from(`${pairs.join('')}\0`)])
    rewritten.writeUInt32BE(rewritten.length)
    return rewritten
  }

  /** Replaces the names of ignored settings with meaningless ones of the same length. */
  #loseSettings(bytes: Buffer): Buffer {
    for (const name of this.ignoredParameters) {
      const at = bytes.indexOf(`E'${name}'`)
      if (at >= 0) bytes.write('x.x', at + 2)
    }
    return bytes
  }

  #cut(): void {
    for (const socket of this.#sockets) socket.destroy()
  }
}

const connectTo = (address: DatabaseAddress): Socket =>
  typeof address === 'string'
    ? connect(Number(new URL(address).port || 5432), new URL(address).hostname)
    : connect(join(address.host, `.s.PGSQL.${address.port}`))

const nameOf = (address: DatabaseAddress): string =>
  typeof address === 'string' ? new URL(address).pathname.slice(1) : address.database
const userOf = (address: DatabaseAddress): string =>
  typeof address === 'string' ? `${new URL(address).username}:${new URL(address).password}` : address.user
