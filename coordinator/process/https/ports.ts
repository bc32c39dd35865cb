/** Port 80, for challenges and redirects, and port 443, whose connections go to the API's server. */
import { once } from 'node:events'
import { createServer, type Server as HttpServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { Server } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { isSystemError, systemReason } from '../../../common/host/failure.ts'
import type { Logger } from '../../../common/log.ts'
import type { HttpsProblem } from '../../core/https/problem.ts'
import type { HttpsSettings } from '../../settings/https.ts'

export type Challenge = { token: string; answer: string; wasFetched: boolean }

const challengePath = '/.well-known/acme-challenge/'
const silentMsMax = 10_000

export class HttpsPorts {
  challenge: Challenge | null = null
  readonly #settings: HttpsSettings
  readonly #plain = createServer((request, response) => this.#answer(request, response))
  readonly #tls = createTlsServer({
    ALPNProtocols: ['http/1.1'],
    handshakeTimeout: silentMsMax,
    noDelay: true,
  })

  /** Handing `server` the connections gives them its limits, its routes and the probe link. */
  constructor(settings: HttpsSettings, server: HttpServer, logger: Logger) {
    this.#settings = settings
    this.#plain.setTimeout(silentMsMax)
    this.#tls.on('secureConnection', (socket) =>
      server.listening ? server.emit('connection', socket) : socket.destroy(),
    )
    // Node leaves the connection open after the handshake's timeout.
    this.#tls.on('tlsClientError', (_error, socket) => socket.destroy())
    for (const one of [this.#plain, this.#tls] as Server[])
      one.on('error', (error) => logger.debug({ reason: error.message }, 'HTTPS port'))
  }

  get isOpen(): { http: boolean; https: boolean } {
    return { http: this.#plain.listening, https: this.#tls.listening }
  }

  /** Opens those that are not open yet, and returns why one of them still is not. */
  async open(): Promise<HttpsProblem | null> {
    const { http, https } = this.#settings.ports
    const problems = [await listen(this.#plain, http), await listen(this.#tls, https)]
    return problems.find((problem) => problem !== null) ?? null
  }

  /** Connections that are open keep the previous certificate. */
  present(pem: string): void {
    this.#tls.setSecureContext({ key: pem, cert: pem })
  }

  /** The HTTPS connections stay, so that the probe link and the server can end them in good order. */
  close(): void {
    this.#plain.close().closeAllConnections()
    this.#tls.close()
  }

  #answer({ url = '' }: IncomingMessage, response: ServerResponse): void {
    const { challenge } = this
    response.setHeader('connection', 'close')
    if (challenge !== null && url === challengePath + challenge.token) {
      challenge.wasFetched = true
      response.writeHead(200, { 'content-type': 'application/octet-stream' }).end(challenge.answer)
    } else if (url.startsWith(challengePath)) response.writeHead(404).end()
    else response.writeHead(308, { location: this.#settings.url + (url.startsWith('/') ? url : '/') }).end()
  }
}

/** Without a host, Node listens on all addresses, also where there is no IPv6. */
async function listen(server: Server, port: number): Promise<HttpsProblem | null> {
  if (server.listening) return null
  try {
    await once(server.listen(port), 'listening')
    return null
  } catch (error) {
    if (isSystemError(error, 'EADDRINUSE')) return { code: 'port_taken', port, detail: '' }
    return { code: 'port_forbidden', port, detail: systemReason(error) }
  }
}
