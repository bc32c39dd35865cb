/** An HTTP proxy on loopback. Whatever host it is asked for, it connects to that port of 127.0.0.1. */
import { once } from 'node:events'
import { createServer, type IncomingMessage, request } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { pipeline } from 'node:stream'
import { onTestFinished } from 'vitest'

/** `tunnels: false`: like Squid for ports other than 443. */
export async function forwardProxy({ login = '', tunnels = true } = {}) {
  const asked: string[] = []
  const admits = ({ method, url, headers }: IncomingMessage) => {
    asked.push(`${method} ${url}`)
    return login === '' || headers['proxy-authorization'] === `Basic ${btoa(login)}`
  }
  const server = createServer((incoming, response) => {
    if (!admits(incoming)) return void response.writeHead(407).end()
    const { port, pathname, search } = new URL(incoming.url ?? '')
    const { 'proxy-authorization': _, ...headers } = incoming.headers
    const target = { host: '127.0.0.1', port, path: pathname + search, method: incoming.method, headers }
    const onward = request({ ...target, agent: false }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    )
    incoming.pipe(onward).on('error', () => response.writeHead(503).end())
  })
  server.on('connect', (incoming, client) => {
    const refuse = (status: number) => void client.end(`HTTP/1.1 ${status} No\r\n\r\n`)
    const isAdmitted = admits(incoming)
    if (!tunnels) return refuse(403)
    if (!isAdmitted) return refuse(407)
    const upstream = connect(Number(incoming.url?.split(':').at(-1)), '127.0.0.1')
    once(upstream, 'connect').then(
      () => {
        client.write('HTTP/1.1 200 Connection established\r\n\r\n')
        pipeline(client, upstream, client, () => {})
      },
      () => refuse(503),
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, asked }
}
