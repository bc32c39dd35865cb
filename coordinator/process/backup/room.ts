/** Keeps a backup from filling its disk. */
import { statfs } from 'node:fs/promises'
import { reserveBytes } from '../../core/operations/daily-backups.ts'

const betweenChecksBytes = 1_000_000

/**
 * How many more bytes may be written to `folder`. Throws if that is less than `bytes`, or than what is left
 * of `atMost`.
 */
export async function requireRoom(folder: string, bytes: number, atMost = Number.POSITIVE_INFINITY) {
  const { bavail, blocks, bsize } = await statfs(folder)
  // Some network file systems report no size.
  if (blocks === 0) return Number.POSITIVE_INFINITY
  const reserve = reserveBytes(blocks * bsize)
  const room = Math.min(bavail * bsize - reserve, atMost)
  if (room >= bytes) return room
  throw new Error(`it does not fit its disk, where ${Math.ceil(reserve / 1e6)} MB must stay free`)
}

/** Returns a transform step for `pipeline`. It keeps looking, because others may write to the disk too. */
export const withinRoom = (folder: string) =>
  async function* (chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    // Counted down here too, because a network share reports the space of cached writes as free.
    let room = await requireRoom(folder, 0)
    let unchecked = 0
    for await (const chunk of chunks) {
      unchecked += chunk.length
      if (unchecked >= betweenChecksBytes || chunk.length > room) {
        room = await requireRoom(folder, chunk.length, room)
        unchecked = 0
      }
      room -= chunk.length
      yield chunk
    }
    await requireRoom(folder, 0)
  }
