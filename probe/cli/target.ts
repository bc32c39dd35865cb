/** Reads the TARGET of `mailscout check`: a domain, a mail address, a service URL or HOST:PORT. */

import { isIP } from 'node:net'
import { exposesLogin } from '../../common/dialogue/tls-policy.ts'
import { domainOf } from '../../common/mail/headers.ts'
import { monitorTypes, type ServiceKind, serviceKinds } from '../../common/monitor-types/kinds.ts'
import type { TlsMode } from '../../common/monitor-types/monitor-type.ts'
import { isHostName } from '../../common/smtp/mx.ts'
import { oneLine, readMailbox, readServer, unquoted } from '../../common/typed.ts'
import type { Service } from '../checks/service.ts'
import { isPort } from '../discovery/endpoints.ts'
import { parseOptions, type TargetOptions } from './target-options.ts'
import { passwordAdvice, UsageError } from './usage.ts'

export type ServiceTarget = { service: Service; user: string | undefined }
/** `subject`: a domain or a mail address, with the domain in ASCII. */
export type Target = ServiceTarget | { subject: string }

type Scheme = { name: string; kind: ServiceKind; port: number; tls: TlsMode }

const schemes = serviceKinds.flatMap((kind) => {
  const { schemes, ports } = monitorTypes[kind]
  return Object.entries(schemes).map(([name, tls]): Scheme => ({ name, kind, port: ports[tls] ?? 0, tls }))
})

/** Not the URL class, which rejects an @ in the user name and keeps the case of these schemes' hosts. */
const urlPattern = /^(?:([a-z][a-z\d+]*):\/\/)?(?:([^/?]*)@)?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/is

/** `defaultUser` logs in if the URL names nobody. */
export function parseTarget(typed: string, defaultUser?: string): Target {
  const text = unquoted(oneLine(typed))
  if (mayContainPassword(text)) throw new UsageError(passwordAdvice)
  if (/^mailto:|>$/i.test(text)) return domainTarget(readMailbox(text))
  const [, name, user = defaultUser, server = '', path = '', query = ''] = urlPattern.exec(text) ?? []
  const { host, port } = readServer(server)
  if (name === undefined && port === undefined) {
    if (path + query !== '') throw new UsageError('Options need a service, as in imap://HOST?tls=none.')
    return domainTarget(user === undefined ? host : readMailbox(text))
  }
  const scheme = findScheme(name?.toLowerCase(), port)
  const options = parseOptions(scheme.kind, query, path === '' ? undefined : decoded(path))
  // On port 25, a certificate is otherwise not verified.
  if (user !== undefined) options.verify_tls ??= true
  const service = serviceOf(scheme, host, port, options)
  if (user !== undefined) checkLogin(service)
  else if (['folder', 'messages', 'oldest_s', 'quota_percent'].some((option) => option in options))
    throw new UsageError(`A folder or a threshold needs a login: ${scheme.name}://USER@HOST.`)
  return { service, user: user === undefined ? undefined : userName(user) }
}

/** Tested before anything is parsed: a password may contain / or ?, and errors would quote its parts. */
function mayContainPassword(text: string): boolean {
  const rest = text
    .replace(/^(mailto:|[a-z\d+]+:\/\/)/i, '')
    .replace(/[?&](address|folder|user|ca)=[^&]*/gi, '')
  return /:.*@/s.test(rest) || /[?&](auth\.)?pass\w*=/i.test(text)
}

function domainTarget(subject: string): Target {
  const domain = domainOf(subject)
  if (isIP(domain) !== 0 || domain === 'localhost') {
    const example = `smtp://${bracketed(domain)}`
    throw new UsageError(`${domain} is not a mail domain. Name the service, as in ${example}.`)
  }
  if (isHostName(domain) && URL.canParse(`https://${domain}`)) return { subject }
  throw new UsageError('The target must be a domain, a mail address, HOST:PORT or a URL. See --help.')
}

function findScheme(name: string | undefined, port: number | undefined): Scheme {
  const scheme = schemes.find((one) => (name === undefined ? one.port === port : one.name === name))
  if (scheme !== undefined) return scheme
  const problem =
    name === undefined ? `Port ${port} is not a standard mail port` : `Unknown scheme ${name}://`
  throw new UsageError(`${problem}. Begin with one of ${schemes.map((one) => `${one.name}://`).join(', ')}.`)
}

function serviceOf(scheme: Scheme, host: string, port: number | undefined, options: TargetOptions): Service {
  const { kind } = scheme
  if (host === '' ? options.address === undefined : isIP(host) === 0 && !isHostName(host))
    throw new UsageError(`The server must be a host name or an IP address: ${scheme.name}://HOST[:PORT].`)
  if (port !== undefined && !isPort(port)) throw new UsageError('The port must be from 1 to 65535.')
  const ofPort = schemes.find((one) => one.port === port)
  if (ofPort !== undefined && ofPort.kind !== kind)
    throw new UsageError(`Port ${port} is for ${ofPort.name}://, not for ${scheme.name}://.`)
  // smtp:// leaves the TLS mode to the port. The other schemes never fall back to optional TLS.
  const portDecides = scheme.tls !== 'implicit' && ofPort?.tls !== 'opportunistic'
  const tls = options.tls ?? (portDecides ? ofPort?.tls : undefined) ?? scheme.tls
  if (scheme.tls === 'implicit' && tls !== 'implicit')
    throw new UsageError(`${scheme.name}:// means tls=implicit. For tls=${tls}, use ${kind}://.`)
  const usual = tls === 'implicit' ? schemes.find((one) => one.kind === kind && one.tls === tls) : scheme
  const target = { ...(host === '' ? {} : { host }), port: port ?? usual?.port, ...options, tls }
  // parseOptions has admitted only the options and TLS modes of this kind.
  return { kind, target } as Service
}

function checkLogin({ target: { host, tls, verify_tls } }: Service): void {
  if (host === undefined)
    throw new UsageError('A login needs a host: no password is sent to a discovered MX.')
  if (exposesLogin({ tls, verify_tls }))
    throw new UsageError(
      `A login with tls=${tls} could expose the password. Use tls=starttls, or add verify_tls=false.`,
    )
}

function userName(text: string): string {
  const user = decoded(text)
  if (user.includes(':')) throw new UsageError(passwordAdvice)
  // A line break would inject another command.
  if (!/^\P{Cc}+$/u.test(user)) throw new UsageError('The user name is empty or has a control character.')
  return user
}

/** A bare % stays as it is: some servers have it in user names. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

const bracketed = (host: string): string => (isIP(host) === 6 ? `[${host}]` : host)

/** The URL that checks this server with this TLS mode, so that a discovered service can be copied. */
export function urlOf({ kind, target }: Service): string {
  const { host, port, tls } = target
  const scheme = schemes.find((one) => one.kind === kind && one.tls === tls)
  const server = host === undefined ? '' : `${bracketed(host)}:${port}`
  const query = [
    ...(host === undefined && 'address' in target ? [`address=${target.address}`] : []),
    ...(scheme === undefined ? [`tls=${tls}`] : []),
  ].join('&')
  return `${scheme?.name ?? kind}://${server}${query === '' ? '' : `?${query}`}`
}
