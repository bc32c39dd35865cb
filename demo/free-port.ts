import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:net'

/** Below the ports that systems assign, so that no `listen(0)` or outgoing connection takes one meanwhile. */
const firstPort = 11_000
const lastPort = 32_000
const given = new Set<number>()

/** An unused local port, for a process that needs its port in advance. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(firstPort, lastPort)
    if (given.has(port)) continue
    given.add(port)
    try {
      await reserve(port)
      await tryPort(port, '127.0.0.1')
      return port
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
    }
  }
}

/**
 * Keeps other demos and tests from choosing the port before its server listens. A name in Linux's abstract
 * namespace needs no file, and is released when this process ends.
 */
async function reserve(port: number): Promise<void> {
  if (process.platform !== 'linux') return
  await once(createServer().listen(`\0mailscout-port-${port}`).unref(), 'listening')
}

/** Throws if a server could not listen there. */
export async function tryPort(port: number, host: string): Promise<void> {
  const server = createServer().listen(port, host)
  await once(server, 'listening')
  await once(server.close(), 'close')
}
