/**
 * One HTTP request on its own connection. Redirects are not followed.
 *
 * This uses `node:http`, because `fetch` does not reveal whether a request may have reached the server.
 * Connections are not reused, because one that the server has just closed would leave the same doubt.
 */
import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { unescape as percentDecode } from 'node:querystring'
import { type ConnectOptions, chooseProxy, connect, connectToProxy, ProxyError } from './connect.ts'
import { type Proxies, type ProxyServer, usesTls } from './proxies.ts'

export type HttpRequest = { url: URL; method: string; headers: Record<string, string>; body?: string }
export type HttpResponse = { status: number; headers: IncomingHttpHeaders; body: string; complete: boolean }

type SendOptions = ConnectOptions & {
  proxies: Proxies
  /** A longer response body is truncated. */
  bodyBytesMax?: number
  /** Called just before the first byte is sent. A failure before that means that nothing was sent. */
  onSending?: () => void
}

/** With `forwarder`, the socket is connected to that proxy, which makes the request for us. */
type Connection = { socket: Socket; forwarder?: ProxyServer }

/** The statuses with which proxies refuse a tunnel to a port. Squid allows only 443 by default. */
const tunnelForbidden: readonly unknown[] = [403, 405, 501]

export async function sendRequest(request: HttpRequest, options: SendOptions): Promise<HttpResponse> {
  const connection = await open(request.url, options)
  try {
    const response = await converse(request, connection, options)
    if (connection.forwarder === undefined || response.status !== 407) return response
    throw new ProxyError(connection.forwarder, 'answered 407', 407)
  } finally {
    connection.socket.destroy()
  }
}

/** Plain HTTP also prefers a tunnel, the only way to distinguish a dead server from a lost response. */
async function open(url: URL, options: SendOptions): Promise<Connection> {
  const proxy = chooseProxy(url, options.proxies, options.addresses)
  try {
    return { socket: await connect(url, proxy, options) }
  } catch (error) {
    const isForbidden = error instanceof ProxyError && tunnelForbidden.includes(error.status)
    // A forwarding proxy resolves the name itself, so it cannot be restricted to the given addresses.
    if (proxy === undefined || !isForbidden || usesTls(url) || options.addresses !== undefined) throw error
    return { socket: await connectToProxy(proxy, options.signal), forwarder: proxy }
  }
}

function converse(
  { url, method, headers, body }: HttpRequest,
  { socket, forwarder }: Connection,
  { signal, onSending, bodyBytesMax = 1024 * 1024 }: SendOptions,
): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted()
    const length = body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) }
    const sending = httpRequest({
      method,
      path: `${forwarder === undefined ? '' : url.origin}${url.pathname}${url.search}`,
      // Unlike decodeURIComponent, this keeps a percent sign that begins no escape.
      auth: url.username || url.password ? percentDecode(`${url.username}:${url.password}`) : undefined,
      headers: { host: url.host, 'user-agent': 'mailscout', ...headers, ...length, ...forwarder?.headers },
      createConnection: () => socket,
      signal,
    })
    // A status line counts as a response, and later errors only truncate its body.
    sending.on('response', (response) => resolve(readResponse(response, bodyBytesMax)))
    sending.on('error', (error) => reject(signal.aborted ? signal.reason : error))
    sending.on('close', () => reject(new Error('the connection was closed without a response')))
    onSending?.()
    sending.end(body)
  })
}

/** Never rejects, because a status with a partial body is still a response. */
function readResponse(response: IncomingMessage, bytesMax: number): Promise<HttpResponse> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = []
    let bytes = 0
    const finish = () => {
      const body = Buffer.concat(chunks).subarray(0, bytesMax).toString('utf8')
      const { statusCode: status = 0, headers, complete } = response
      resolve({ status, headers, body, complete })
    }
    response.on('data', (chunk: Buffer) => {
      chunks.push(chunk)
      bytes += chunk.length
      if (bytes >= bytesMax) finish()
    })
    response.on('end', finish)
    response.on('close', finish)
    response.on('error', finish)
  })
}
