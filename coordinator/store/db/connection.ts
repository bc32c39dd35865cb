/**
 * How every connection to PostgreSQL is made, and how its values look in our code.
 *
 * - Times (timestamptz) are numbers, whole milliseconds since the epoch, in rows and in parameters. The
 *   database keeps microseconds, which are cut off on the way out. So compare times inside SQL, or by `>=`
 *   and `<`, never by `=`. ±Infinity is PostgreSQL's `infinity`.
 * - int8 (bigint columns, count(*)) is a number. A value beyond 2^53 is an error, never a rounded number.
 * - numeric is text, because not every value fits a number: write `sum(x)::float8` or `::int8`.
 * - date is text, `2026-11-23`. Timestamps without time zone are not used.
 * - jsonb takes and gives any JSON value. Pass the value or `sql.json(value)`, never a stringified one,
 *   which would be stored as a JSON string.
 * - Arrays of text, numbers, uuids and times are passed with a cast:
 *   `unnest(${ids}::uuid[], ${times}::timestamptz[])`. Arrays of booleans need `sql.array(values, 16)`.
 *   A list of JSON documents is passed as one document: `jsonb_to_recordset(${sql.json(rows)})`.
 */
import postgres from 'postgres'
import { isoTime } from '../../../common/durations.ts'
import { dial } from './dial/dial.ts'
import { type Destination, describeServer, readDatabaseUrl, readDestination } from './dial/url.ts'
import { Driver } from './driver.ts'
import { type SessionSettings, sessionParameters } from './session.ts'
import type { Begin } from './transaction.ts'

/** Runs statements, on a pool or inside a transaction. */
export type Sql = postgres.ISql
/** A pool: also `begin`, whose transactions survive their connection, and what supervisor.ts needs. */
export type SqlPool = Omit<postgres.Sql, 'begin' | 'listen' | 'notify' | 'reserve'> &
  Sql & {
    readonly begin: Begin
    /** Returns whether a statement or transaction has waited too long for an answer. */
    advanceDeadlines(elapsedMs: number): boolean
    /** The latest error since the last call which says that the server is unusable, or null. */
    takeFault(): unknown
    /** Fails everything that is under way, and all later statements until `reconnect`. */
    disconnect(): void
    /** Fails everything that is under way. Later statements get new connections. */
    reconnect(): void
  }
/** Part of a statement. */
export type Part = postgres.PendingQuery<postgres.Row[]>

/** A URL, or the socket of the embedded server (the host is the folder of the socket). */
export type DatabaseAddress =
  | string
  | { readonly host: string; readonly port: number; readonly user: string; readonly database: string }

export type Session = SessionSettings & {
  /** For single statements, and as many again for transactions. With 1, both share it. */
  connectionsMax: number
  idleSeconds?: number
  /** Throws to roll a transaction back. */
  beforeCommit?: () => void
  /** For a connection that receives notifications. It stays open however long it is idle. */
  listener?: { onNotification(channel: string, payload: string): void; onLost(): void }
}

/** For postgres.js to load the array types, once the session is ready. */
const connectSecondsMax = 10
/** After a lost connection. At most a second, because due pages wait. */
const reconnectSeconds = (retries: number) => Math.min(0.05 * 2 ** retries, 1)
/** Node then probes ten times, a second apart. This also covers statements that have no deadline. */
const keepAliveSeconds = 10

export function connect(address: DatabaseAddress, session: Session): SqlPool {
  const destination = destinationOf(address)
  const open = (): Driver => {
    const opened: Driver = new Driver(session, (signal) =>
      openPostgres(
        destination,
        session,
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
    takeFault: () => current.takeFault(),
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
    // Given these, it takes no hosts and no TLS from the environment. The path appears in its messages.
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

/** The object identifiers of PostgreSQL's own types (pg_type.dat) never change. */
const columnTypes = {
  time: { to: 1184, from: [1184], serialize: serializeTime, parse: parseTime },
  int8: { to: 20, from: [20], serialize: (value: number | bigint) => value.toString(), parse: parseInt8 },
  dateText: {
    to: 1082,
    from: [1082, 1114],
    serialize: (value: string) => value,
    parse: (text: string) => text,
  },
}

export function serializeTime(ms: number): string {
  if (ms === Number.POSITIVE_INFINITY) return 'infinity'
  if (ms === Number.NEGATIVE_INFINITY) return '-infinity'
  if (typeof ms !== 'number' || Number.isNaN(ms))
    throw new TypeError(`A time is a number of ms since the epoch, not ${String(ms)}`)
  return isoTime(ms)
}

/** Reads `2026-11-23 20:20:11.123456+00`, the only form there is under DateStyle ISO and TimeZone UTC. */
export function parseTime(text: string): number {
  if (text === 'infinity') return Number.POSITIVE_INFINITY
  if (text === '-infinity') return Number.NEGATIVE_INFINITY
  const ms = Date.parse(text.replace(' ', 'T').replace(/\+00$/, 'Z'))
  if (Number.isNaN(ms)) throw new RangeError(`PostgreSQL gave a time that cannot be read: ${text}`)
  return ms
}

function parseInt8(text: string): number {
  const value = Number(text)
  if (!Number.isSafeInteger(value)) throw new RangeError(`PostgreSQL gave an int8 beyond 2^53: ${text}`)
  return value
}

/** The address without its password, for messages. */
export function describeAddress(address: DatabaseAddress): string {
  const destination = destinationOf(address)
  return `${describeServers(destination)} (database ${destination.database})`
}
