/** A fake webhook receiver and SMS gateway on loopback. */
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'

export type Received = { path: string; headers: IncomingHttpHeaders; body: string }

/** Responds like Kannel, which the other clients also accept. Paths below /broken fail. */
export async function startReceiver() {
  const received: Received[] = []
  const server = createServer(async (request, response) => {
    const { url: path = '', headers } = request
    received.push({ path, headers, body: await text(request) })
    if (path.startsWith('/broken')) response.writeHead(500).end('out of order')
    else response.writeHead(202).end('0: Accepted for delivery')
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    received,
    stop() {
      server.close().closeAllConnections()
    },
  }
}
