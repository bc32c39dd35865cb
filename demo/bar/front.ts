/**
 * The demo's public port. It passes everything to the coordinator, adds the bar to the dashboard's page, and
 * answers below /demo itself. So the coordinator has no code for the bar, and no setting can turn it on.
 */
import { once } from 'node:events'
import { request as ask, createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { connect } from 'node:net'
import { type Duplex, pipeline } from 'node:stream'
import { text } from 'node:stream/consumers'
import { errorMessage } from '../../common/errors.ts'
import type { Answer, Controls } from './controls.ts'
import { barFrame, barHead } from './view.ts'

type Options = { port: number; host: string; coordinatorPort: number; controls: Pick<Controls, 'answer'> }

export const withBar = (page: string): string =>
  page.replace('</head>', () => `${barHead}</head>`).replace('<body>', () => `<body>${barFrame}`)

/** Returns a function that closes it. */
export async function startFront({ port, host, coordinatorPort, controls }: Options): Promise<() => void> {
  const server = createServer((request, response) => {
    const [path = ''] = request.url?.split('?') ?? []
    if (!path.startsWith('/demo/')) return passOn(request, response, coordinatorPort, path === '/')
    controls.answer(request, path).then(
      (answer) => send(response, answer),
      (error: unknown) => send(response, unavailable(error)),
    )
  })
  server.on('upgrade', (request, socket, head) => tunnel(request, socket, head, coordinatorPort))
  await once(server.listen(port, host), 'listening')
  return () => server.close().closeAllConnections()
}

const unavailable = (error: unknown): Answer => ({
  status: 503,
  body: `The demo's coordinator does not answer: ${errorMessage(error)}\n`,
})

function send(response: ServerResponse, { status, type = 'text/plain', body }: Answer): void {
  response
    .writeHead(status, { 'content-type': `${type}; charset=utf-8`, 'cache-control': 'no-store' })
    .end(body)
}

const forwardedFor = ({ headers, socket }: IncomingMessage): string =>
  [headers['x-forwarded-for'] ?? [], socket.remoteAddress ?? []].flat().join(', ')

function passOn(request: IncomingMessage, response: ServerResponse, port: number, isPage: boolean): void {
  const headers = { ...request.headers, 'x-forwarded-for': forwardedFor(request) }
  // The page is changed, so it must come whole and uncompressed.
  if (isPage)
    for (const name of ['accept-encoding', 'if-none-match', 'if-modified-since'])
      Reflect.deleteProperty(headers, name)
  const upstream = ask({ host: '127.0.0.1', port, method: request.method, path: request.url, headers })
  upstream.on('error', (error) =>
    response.headersSent ? response.destroy() : send(response, unavailable(error)),
  )
  response.on('close', () => response.writableFinished || upstream.destroy())
  upstream.on('response', (answer) => {
    const status = answer.statusCode ?? 502
    if (!isPage) {
      // An event stream may have nothing to send for a while.
      response.writeHead(status, answer.headers).flushHeaders()
      return void pipeline(answer, response, () => {})
    }
    const { etag: _, 'content-length': __, 'last-modified': ___, ...kept } = answer.headers
    text(answer).then(
      (page) => response.writeHead(status, kept).end(withBar(page)),
      () => response.destroy(),
    )
  })
  request.pipe(upstream)
}

/** For the link of a probe that the user has added. */
function tunnel(request: IncomingMessage, client: Duplex, head: Buffer, port: number): void {
  const headers = Object.entries({ ...request.headers, 'x-forwarded-for': forwardedFor(request) })
  const lines = [`${request.method} ${request.url} HTTP/1.1`, ...headers.map((pair) => pair.join(': '))]
  const upstream = connect(port, '127.0.0.1')
  upstream.write(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`), head]))
  pipeline(client, upstream, client, () => {})
}
