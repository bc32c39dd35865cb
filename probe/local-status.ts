/**
 * Reports why a running probe is not ready, to a health check or `mailscout doctor` on the same machine. Uses
 * Linux abstract sockets, which need no port and leave no file behind.
 *
 * The link has a socket of its own, because a probe without a session is still ready.
 */
import { createHash } from 'node:crypto'
import { connect, createServer } from 'node:net'
import { resolve } from 'node:path'
import { json } from 'node:stream/consumers'
import type { LinkState } from './link/ends.ts'

type Topic = 'probe' | 'link'

const pathOf = (topic: Topic, dataDir: string) =>
  `\0mailscout-${topic}-${createHash('sha256').update(resolve(dataDir)).digest('hex')}`

/** Best effort, since the probe also works without it. Returns a function that closes the servers. */
export function serveLocalStatus(
  dataDir: string,
  reasons: () => readonly string[],
  link: () => LinkState,
): () => void {
  if (process.platform !== 'linux') return () => {}
  const serve = (topic: Topic, read: () => unknown) =>
    createServer((socket) => socket.on('error', () => {}).end(JSON.stringify(read()), () => socket.destroy()))
      .on('error', () => {})
      .listen(pathOf(topic, dataDir))
  const servers = [serve('link', link), serve('probe', reasons)]
  return () => {
    for (const server of servers) server.close()
  }
}

/** Undefined if nothing answers. */
const ask = <T>(topic: Topic, dataDir: string, signal: AbortSignal) =>
  json(connect({ path: pathOf(topic, dataDir), signal })).catch(() => undefined) as Promise<T | undefined>

/** Throws unless the probe runs and is ready. */
export async function askLocalStatus(dataDir: string, signal: AbortSignal): Promise<void> {
  const reasons = await ask<string[]>('probe', dataDir, signal)
  if (reasons === undefined) throw new Error(`no enrolled probe is running with DATA_DIR ${dataDir}`)
  if (reasons.length > 0) throw new Error(reasons.join('; '))
}

/** Undefined if no probe runs. */
export const askLinkState = (dataDir: string, signal: AbortSignal) => ask<LinkState>('link', dataDir, signal)
