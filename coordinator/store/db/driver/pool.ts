/** A pool that looks like postgres.js, but whose connections can all be replaced at once. */
import postgres from 'postgres'
import { columnTypes } from './column-types.ts'
import { dial } from './dial/dial.ts'
import { type Destination, describeServer, readDatabaseUrl, readDestination } from './dial/url.ts'
import { Driver } from './driver.ts'
import { type SessionSettings, sessionParameters } from './session.ts'
import type { Begin } from './transaction.ts'

/** Runs statements, on a pool or inside a transaction. */
export type Sql = postgres.ISql
/** Adds `begin`, which survives the loss of its connection, and the methods that supervisor.ts needs. */
export type SqlPool = Omit<postgres.Sql, 'begin' | 'listen' | 'notify' | 'reserve'> &
  Sql & {
    readonly begin: Begin
    /** Returns whether a statement or transaction has waited too long for an answer. */
    advanceDeadlines(elapsedMs: number): boolean
    /** The latest error since the last call that shows the server to be unusable, or null. */
    takeError(): unknown
    /** Fails everything in flight, and all later statements until `reconnect`. */
    disconnect(): void
    /** Fails everything in flight. Later statements get new connections. */
    reconnect(): void
  }
export type Part = postgres.PendingQuery<postgres.Row[]>

/** A URL, or the socket of the embedded server (the host is the folder of the socket). */
export type DatabaseAddress =
  string | { readonly host: string; readonly port: number; readonly user: string; readonly database: string }

export type Session = SessionSettings & {
  /** Applies separately to single statements and to transactions. If it is 1, they share one connection. */
  connectionsMax: number
  /** For single statements, if they get fewer. */
  statementConnectionsMax?: number
  /** They never share one, so that a transaction can wait for a single statement. */
  separatesTransactions?: boolean
  idleSeconds?: number
  /** Throws to roll a transaction back. */
  beforeCommit?: () => void
  /** For a connection that receives notifications. It stays open however long it is idle. */
  listener?: { onNotification(channel: string, payload: string): void; onLost(): void }
}

/** The time postgres.js gets to load the array types once the session is ready. */
const connectSecondsMax = 10
/** The backoff after a lost connection. At most a second, because due notifications are waiting. */
const reconnectSeconds = (retries: number) => Math.min(0.05 * 2 ** retries, 1)
/** Node then sends ten keepalives, a second apart. This also covers statements that have no deadline. */
const keepAliveSeconds = 10

export function connect(address: DatabaseAddress, session: Session): SqlPool {
  const destination = destinationOf(address)
  const open = (): Driver => {
    const opened: Driver = new Driver(session, (signal, connectionsMax) =>
      openPostgres(
        destination,
        { ...session, connectionsMax },
        signal,
        () => opened === current && !isEnded && session.listener?.onLost(),
      ),
    )
    return opened
  }
  let current = open()
  let isEnded = false
  const own: Partial<SqlPool> = {
    begin: (work) =>
      current.begin(async (sql) => {
        const result = await work(sql)
        session.beforeCommit?.()
        return result
      }),
    advanceDeadlines: (elapsedMs) => current.deadlines.advance(elapsedMs),
    takeError: () => current.takeError(),
    disconnect: () => current.abandon(),
    // postgres.js cannot be made to drop a connection that it waits on, so the whole driver is replaced.
    reconnect() {
      if (isEnded) return
      current.abandon()
      current = open()
      session.listener?.onLost()
    },
    end(how) {
      isEnded = true
      return current.end(how)
    },
  }
  return new Proxy(() => {}, {
    apply: (_target, _self, parts) => current.watch(Reflect.apply(current.statements, undefined, parts)),
    get: (_target, name) => Reflect.get(Object.hasOwn(own, name) ? own : current.statements, name),
  }) as unknown as SqlPool
}

const destinationOf = (address: DatabaseAddress): Destination =>
  typeof address === 'string'
    ? readDatabaseUrl(address)
    : readDestination(
        new Map(
          Object.entries({
            host: address.host,
            port: String(address.port),
            user: address.user,
            dbname: address.database,
          }),
        ),
      )

const describeServers = ({ servers }: Destination): string => servers.map(describeServer).join(', ')

function openPostgres(
  destination: Destination,
  session: Session,
  signal: AbortSignal,
  onClose: () => void,
): postgres.Sql {
  const { listener } = session
  const settings = sessionParameters(session, destination.settings)
  const options = {
    ...destination.driver,
    socket: () => dial({ destination, name: String(settings.application_name), signal }, settings),
    // These keep postgres.js from taking hosts or TLS from the environment. The path appears in its errors.
    host: 'unused',
    path: describeServers(destination),
    ssl: false,
    max: session.connectionsMax,
    connect_timeout: connectSecondsMax,
    idle_timeout: session.idleSeconds ?? 300,
    keep_alive: keepAliveSeconds,
    backoff: reconnectSeconds,
    onnotice: () => {},
    onclose: onClose,
    types: columnTypes,
    connection: settings,
    ...(listener && { onnotify: listener.onNotification, idle_timeout: 0, max_lifetime: null }),
  }
  return postgres(options as postgres.Options<Record<never, never>>)
}

export function describeAddress(address: DatabaseAddress): string {
  const destination = destinationOf(address)
  return `${describeServers(destination)} (database ${destination.database})`
}
