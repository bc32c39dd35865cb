/** HTTPS_PROXY, HTTP_PROXY and NO_PROXY: which proxy, if any, a request goes through. */

import { BlockList, isIP } from 'node:net'
import type { Environment } from '../config.ts'
import { parseNetwork } from '../smtp/address-policy.ts'
import { unquoted } from '../typed.ts'
import { brokenLoginError, hasBrokenLogin } from '../url-login.ts'

/** `origin` has no credentials, so error messages may include it. */
export type ProxyServer = { readonly origin: string; readonly headers: Readonly<Record<string, string>> }

type Exception = { matches: (host: string) => boolean; port?: number }

export type Proxies = {
  readonly http?: ProxyServer | undefined
  readonly https?: ProxyServer | undefined
  readonly exceptions: readonly Exception[]
  /** For the log. Other programs share these variables, so an unusable value must not prevent startup. */
  readonly warnings: readonly string[]
}

export const noProxies: Proxies = { exceptions: [], warnings: [] }

/** Never proxied, because a proxy would connect to its own loopback. */
const loopback = ['localhost', '127.0.0.0/8', '0.0.0.0', '::1', '::', '::ffff:127.0.0.0/104'].map(
  parseException,
)

/** The variables that `readProxies` reads. Unlike its result, they can be passed to another thread. */
export const proxyVariablesOf = (environment: Environment): Environment =>
  Object.fromEntries(Object.entries(environment).filter(([name]) => /^(https?|no)_proxy$/i.test(name)))

export function readProxies(environment: Environment): Proxies {
  const warnings: string[] = []
  // As in curl, the lowercase name wins.
  const read = (name: string) =>
    unquoted(environment[name.toLowerCase()]?.trim() || environment[name]?.trim() || '')
  const server = (name: string) => {
    if (read(name) === '') return undefined
    const url = read(name).includes('://') ? read(name) : `http://${read(name)}`
    const isBroken = hasBrokenLogin(url, { pathMayHaveAt: false })
    const proxy = isBroken ? undefined : parseProxy(url)
    const why = isBroken ? brokenLoginError : 'is not an http:// or https:// URL'
    if (proxy === undefined) warnings.push(`${name} is ignored: it ${why}`)
    return proxy
  }
  const exceptions = (read('NO_PROXY').match(/[^\s,]+/g) ?? []).map(parseException)
  return { http: server('HTTP_PROXY'), https: server('HTTPS_PROXY'), exceptions, warnings }
}

/** `addresses` are those of the URL's host, if known. Returns undefined for a direct connection. */
export function proxyFor(
  url: URL,
  proxies: Proxies,
  addresses: readonly string[] = [],
): ProxyServer | undefined {
  const proxy = usesTls(url) ? proxies.https : proxies.http
  if (proxy === undefined) return undefined
  const hosts = [hostOf(url), ...addresses]
  const applies = ({ matches, port = portOf(url) }: Exception) => port === portOf(url) && hosts.some(matches)
  return [...loopback, ...proxies.exceptions].some(applies) ? undefined : proxy
}

export const usesTls = (url: URL): boolean => url.protocol === 'https:' || url.protocol === 'wss:'
export const portOf = (url: URL): number => Number(url.port || (usesTls(url) ? 443 : 80))
/** Without the brackets of an IPv6 address and the final dot of a name. */
export const hostOf = (url: URL): string => url.hostname.replace(/^\[|[\].]$/g, '')

function parseProxy(text: string): ProxyServer | undefined {
  const url = URL.parse(text)
  if (url === null || !/^https?:$/.test(url.protocol)) return undefined
  if (url.username === '' && url.password === '') return { origin: url.origin, headers: {} }
  // Byte by byte, because a bare % in a password would make decodeURIComponent throw.
  const login = `${url.username}:${url.password}`.replace(/%([\da-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  )
  return { origin: url.origin, headers: { 'proxy-authorization': `Basic ${btoa(login)}` } }
}

/** `*`, a domain with its subdomains, an address or a network; each may have a port. */
function parseException(text: string): Exception {
  const [, host = text, port] = /^\[(.+)\](?::(\d+))?$/.exec(text) ?? /^([^:]+):(\d+)$/.exec(text) ?? []
  return { matches: matcherOf(host.toLowerCase()), ...(port === undefined ? {} : { port: Number(port) }) }
}

function matcherOf(pattern: string): Exception['matches'] {
  if (pattern === '*') return () => true
  const network = parseNetwork(pattern)
  if (network === undefined) {
    const domain = pattern.replace(/^\*?\.|\.$/g, '')
    return (host) => isIP(host) === 0 && (host === domain || host.endsWith(`.${domain}`))
  }
  const list = new BlockList()
  list.addSubnet(network.address, network.prefix, network.family)
  return (host) => `ipv${isIP(host)}` === network.family && list.check(host, network.family)
}
