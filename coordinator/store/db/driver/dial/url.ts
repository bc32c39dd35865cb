/**
 * Parses a PostgreSQL connection URL as libpq does (PostgreSQL manual, "Connection Strings"). Error messages
 * are appended to the setting's name. They quote no value, because any part of a mistyped URL may be the
 * password.
 */
import { userInfo } from 'node:os'
import {
  type Parameters,
  readTls,
  type Tls,
  take,
  takeChoice,
  takeNumber,
  takeSettings,
} from './parameters.ts'

/** A host that starts with a slash is the folder of a Unix socket. */
export type Server = { readonly host: string; readonly port: number }

const targets = ['any', 'read-write', 'primary', 'read-only', 'standby', 'prefer-standby'] as const

export type Destination = {
  readonly servers: readonly Server[]
  readonly user: string
  readonly password: string
  readonly database: string
  readonly target: (typeof targets)[number]
  readonly tls: Tls
  /** The time each server gets to become ready for statements. */
  readonly connectMsMax: number
  /** Command-line options for the server. Some providers' proxies route by them. */
  readonly options: string | undefined
  /** Server run-time settings, which override ours. */
  readonly settings: Readonly<Record<string, string>>
  readonly driver: { readonly prepare: boolean; readonly max_lifetime?: number }
}

const shape = /^postgres(?:ql)?:\/\/(?:([^/?#]*)@)?([^/?#]*)(?:\/([^?#]*))?(?:\?([^#]*))?(?:#(.*))?$/is
const malformed = () =>
  new Error(
    'must look like postgres://user:password@host:5432/database, with commas between several hosts, and ' +
      'with @ / ? # % in the password percent-encoded',
  )

export const readDatabaseUrl = (url: string): Destination => readDestination(parametersOf(url))

/** Adds the parameters that the URL does not set itself. */
export function withDefaults(url: string, defaults: Readonly<Record<string, string | undefined>>): string {
  const present = parametersOf(url)
  const added = Object.entries(defaults).flatMap(([name, value]) =>
    value && !present.has(name) ? [`${name}=${encodeURIComponent(value)}`] : [],
  )
  if (added.length === 0) return url
  const [bare = ''] = url.split('#')
  return `${bare}${bare.includes('?') ? '&' : '?'}${added.join('&')}`
}

export function readDestination(parameters: Parameters): Destination {
  const servers = readServers(take(parameters, 'host') ?? '', take(parameters, 'port') ?? '')
  const user = take(parameters, 'user') ?? userInfo().username
  const target = takeChoice(parameters, 'target_session_attrs', targets) ?? 'any'
  const lifetime = takeNumber(parameters, 'max_lifetime')
  return {
    servers,
    user,
    password: take(parameters, 'password') ?? '',
    database: take(parameters, 'dbname') ?? user,
    // A coordinator must write, so with several servers `any` means the writable one.
    target: target === 'any' && servers.length > 1 ? 'read-write' : target,
    tls: readTls(parameters),
    // Shorter with several servers, because another may become the primary while we wait for a dead one.
    connectMsMax: 1000 * (takeNumber(parameters, 'connect_timeout') || (servers.length > 1 ? 4 : 10)),
    options: take(parameters, 'options'),
    driver: {
      prepare: !['false', 'disable'].includes(take(parameters, 'prepare') ?? ''),
      ...(lifetime !== undefined && { max_lifetime: lifetime }),
    },
    settings: takeSettings(parameters),
  }
}

export const describeServer = ({ host, port }: Server): string =>
  host.startsWith('/') ? host : `${host.includes(':') ? `[${host}]` : host}:${port}`

function parametersOf(url: string): Parameters {
  const parts = shape.exec(url)
  if (parts === null) throw malformed()
  const [, login = '', hostList = '', path = '', query = '', fragment = ''] = parts
  // An unescaped /, ? or # in the password has ended the authority early, so the real host comes later.
  if (/@[^&?]*\//.test(`${path}?${query}?${fragment}`)) throw malformed()
  const [user = '', ...password] = login.split(':')
  const hosts = hostList.split(',').map((entry) => {
    const [, bracketed, plain, port = ''] = /^(?:\[([^\]]+)\]|([^:[\]]*))(?::(\d*))?$/.exec(entry) ?? []
    if ((bracketed ?? plain) === undefined) throw malformed()
    return { host: bracketed ?? plain, port }
  })
  const written: [string, string][] = [
    ['user', user],
    ['password', password.join(':')],
    ['host', hosts.map(({ host }) => host).join(',')],
    ['port', hosts.some(({ port }) => port !== '') ? hosts.map(({ port }) => port).join(',') : ''],
    ['dbname', path],
  ]
  const pairs = query.split('&').map((pair): [string, string] => {
    const [name = '', ...rest] = pair.split('=')
    const value = rest.join('=')
    // libpq would keep a plus sign, but URL libraries write a space that way, as in `options=-c+jit=off`.
    return [name, name.endsWith('password') ? value : value.replaceAll('+', ' ')]
  })
  const parameters = new Map(
    [...written, ...pairs].filter(([, value]) => value !== '').map(([name, value]) => [name, decode(value)]),
  )
  // Other drivers' name for `sslmode`. The standard name wins.
  const ssl = take(parameters, 'ssl')
  if (ssl !== undefined && !parameters.has('sslmode')) parameters.set('sslmode', ssl)
  return parameters
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw malformed()
  }
}

function readServers(hostList: string, portList: string): Server[] {
  // The folder of the embedded server's socket may have a comma in its name.
  const hosts = hostList.split(hostList.startsWith('/') ? /,(?=\/)/ : ',')
  const ports = portList.split(',')
  if (ports.length > 1 && ports.length !== hosts.length)
    throw new Error(`names ${hosts.length} hosts but ${ports.length} ports`)
  return hosts.map((host, index) => {
    const port = Number((ports[index] ?? ports[0]) || 5432)
    if (!Number.isInteger(port) || port < 1 || port > 65_535)
      throw new Error('has a port that is not between 1 and 65535')
    return { host: host || 'localhost', port }
  })
}
