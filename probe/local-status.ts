/**
 * Reports why a running probe is not ready, to a health check or `mailscout doctor` on the same machine. Uses
 * a Linux abstract socket, which needs no port and leaves no file behind.
 */
import { createHash } from 'node:crypto'
import { connect, createServer } from 'node:net'
import { resolve } from 'node:path'
import { json } from 'node:stream/consumers'

const pathOf = (dataDir: string) =>
  `\0mailscout-probe-${createHash('sha256').update(resolve(dataDir)).digest('hex')}`

/** Best effort, since the probe also works without it. Returns a function that closes the server. */
export function serveLocalStatus(dataDir: string, reasons: () => readonly string[]): () => void {
  if (process.platform !== 'linux') return () => {}
  const server = createServer((socket) =>
    socket.on('error', () => {}).end(JSON.stringify(reasons()), () => socket.destroy()),
  )
  server.on('error', () => {}).listen(pathOf(dataDir))
  return () => void server.close()
}

/** Throws unless the probe runs and is ready. */
export async function askLocalStatus(dataDir: string, signal: AbortSignal): Promise<void> {
  const silent = () => [`no enrolled probe is running with DATA_DIR ${dataDir}`]
  const reasons = (await json(connect({ path: pathOf(dataDir), signal })).catch(silent)) as string[]
  if (reasons.length > 0) throw new Error(reasons.join('; '))
}
