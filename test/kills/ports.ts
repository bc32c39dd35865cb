/** Ports for servers that are killed and started again. */
import { createServer } from 'node:net'

/** Below the range for outgoing connections: one of those could take the port while its server is down. */
const portRange = { low: 20_000, high: 32_000 }

const given = new Set<number>()

export async function freePort(): Promise<number> {
  for (;;) {
    const port = portRange.low + Math.floor(Math.random() * (portRange.high - portRange.low))
    if (given.has(port)) continue
    given.add(port)
    if (await isFree(port)) return port
  }
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}
