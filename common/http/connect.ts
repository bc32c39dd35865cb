/** Opens the connection for a URL, directly or through a proxy's tunnel. No request is sent yet. */
import { once } from 'node:events'
import { type ClientRequestArgs, type IncomingMessage, request } from 'node:http'
import { connect as connectTcp, isIP, isIPv6, type LookupFunction, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { hostOf, type Proxies, type ProxyServer, portOf, proxyFor, usesTls } from './proxies.ts'
import { localAddresses } from './resolve.ts'

export type ConnectOptions = {
  /** Connect only to these addresses. The name is not resolved again, not even by the proxy. */
  addresses?: readonly string[] | undefined
  /** Has no effect once the connection is made. */
  signal: AbortSignal
}

export class ProxyError extends Error {
  readonly code: string
  /** Undefined: the proxy did not answer. */
  readonly status: number | undefined

  constructor(proxy: ProxyServer, problem: string, status?: number) {
    const advice = status === 407 || status === 401 ? ': check its user and password' : ''
    super(`the proxy ${proxy.origin} ${problem}${advice}`)
    this.code = `proxy ${status === undefined ? 'not reachable' : `status ${status}`}`
    this.status = status
  }
}

/** Like `proxyFor`, but also detects names that the hosts file maps to this machine. */
export const chooseProxy = (url: URL, proxies: Proxies, addresses?: readonly string[]) =>
  proxyFor(url, proxies, addresses) && proxyFor(url, proxies, addresses ?? localAddresses(hostOf(url)))

/** Resolves after the TLS handshake, if the URL has one. */
export async function connect(
  url: URL,
  proxy: ProxyServer | undefined,
  options: ConnectOptions,
): Promise<Socket> {
  const { addresses, signal } = options
  signal.throwIfAborted()
  const host = hostOf(url)
  const lookup = addresses === undefined ? {} : { lookup: lookupOf(addresses), autoSelectFamily: true }
  const socket =
    proxy === undefined
      ? await established(
          connectTcp({ host, port: portOf(url), noDelay: true, ...lookup }),
          'connect',
          signal,
        )
      : await tunnelToAny(addresses ?? [host], portOf(url), proxy, signal)
  if (!usesTls(url)) return socket
  const name = isIP(host) === 0 ? { servername: host } : {}
  return established(connectTls({ socket, host, ...name }), 'secureConnect', signal)
}

export const connectToProxy = (proxy: ProxyServer, signal: AbortSignal): Promise<Socket> =>
  connect(new URL(proxy.origin), undefined, { signal }).catch((error: NodeJS.ErrnoException) => {
    throw new ProxyError(proxy, `cannot be reached (${error.code ?? error.message})`)
  })

/**
 * Options for a `ws` client. They are empty if the URL needs no proxy and may lead anywhere. `findAddresses`
 * gives the only addresses to connect to.
 */
export function webSocketProxy(
  url: URL,
  proxies: Proxies,
  timeoutMs: number,
  findAddresses?: (signal: AbortSignal) => Promise<string[]>,
): Pick<ClientRequestArgs, 'createConnection'> {
  if (findAddresses === undefined && chooseProxy(url, proxies) === undefined) return {}
  const open = async (signal: AbortSignal) => {
    const addresses = await findAddresses?.(signal)
    return await connect(url, chooseProxy(url, proxies, addresses), { addresses, signal })
  }
  return {
    createConnection(_options, done) {
      open(AbortSignal.timeout(timeoutMs)).then(
        // The handshake timeout of `ws` relies on the socket's timeout.
        (socket) => done(null, socket.setTimeout(timeoutMs)),
        (error: Error) => (done as (error: Error) => void)(error),
      )
      return undefined
    },
  }
}

/** With `autoSelectFamily`, Node asks for all addresses and tries them in turn. */
const lookupOf =
  (addresses: readonly string[]): LookupFunction =>
  (_host, _options, done) => {
    const all = addresses.map((address) => ({ address, family: isIP(address) }))
    setImmediate(() => done(null, all))
  }

async function established(socket: Socket, event: string, signal: AbortSignal): Promise<Socket> {
  // An error while the socket is handed over must not crash the process. The next user finds it closed.
  socket.on('error', () => {})
  try {
    await once(socket, event, { signal })
    return socket
  } catch (error) {
    socket.destroy()
    throw signal.aborted ? signal.reason : error
  }
}

async function tunnelToAny(
  [host = '', ...others]: readonly string[],
  port: number,
  proxy: ProxyServer,
  signal: AbortSignal,
): Promise<Socket> {
  try {
    return await tunnel(`${isIPv6(host) ? `[${host}]` : host}:${port}`, proxy, signal)
  } catch (error) {
    const isHostDown = error instanceof ProxyError && (error.status ?? 0) >= 500
    if (!isHostDown || others.length === 0) throw error
    return tunnelToAny(others, port, proxy, signal)
  }
}

async function tunnel(target: string, proxy: ProxyServer, signal: AbortSignal): Promise<Socket> {
  const socket = await connectToProxy(proxy, signal)
  const headers = { host: target, connection: 'keep-alive', ...proxy.headers }
  const asking = request({ method: 'CONNECT', path: target, headers, createConnection: () => socket })
  asking.on('error', () => {}).end()
  const [{ statusCode = 0 }] = (await once(asking, 'connect', { signal }).catch(() => {
    socket.destroy()
    throw new ProxyError(proxy, `did not answer the request for a tunnel to ${target}`)
  })) as [IncomingMessage]
  if (statusCode >= 200 && statusCode < 300) return socket
  socket.destroy()
  throw new ProxyError(proxy, `answered ${statusCode} to the request for a tunnel to ${target}`, statusCode)
}
