/**
 * Node reads up to 2 MB from a socket before it turns to anything else, and postgres.js parses the rows at
 * once. With a few large results at the same time, that would hold up timers and alerts for over 100 ms.
 */
import type { Readable } from 'node:stream'
import { setImmediate } from 'node:timers'

export const bytesPerTurn = 64 * 1024

/** Call it once postgres.js listens. It pauses the socket for a slow reader of a `copy`, which must last. */
export function readInTurns(socket: Readable): void {
  let bytes = 0
  socket.on('data', (chunk: Buffer) => {
    bytes += chunk.length
    if (bytes < bytesPerTurn || socket.isPaused()) return
    bytes = 0
    socket.pause()
    setImmediate(() => socket.resume())
  })
}
