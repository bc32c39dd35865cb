/** A content filter that lets everything through. Its only purpose is that it can die. */
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'

export function createFilter(port: number, nextPort: number) {
  const server = createServer((client) => {
    pipeline(client, connect(nextPort, '127.0.0.1'), client, () => {})
  })
  return {
    async start(): Promise<void> {
      if (!server.listening) await once(server.listen(port, '127.0.0.1'), 'listening')
    },
    stop: () => void server.close(),
  }
}
