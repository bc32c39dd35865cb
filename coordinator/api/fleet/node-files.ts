/** Finds and compresses the Node that probes download, in pieces so that alerts never wait for it. */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { type Architecture, nodeChecksums } from '../../core/fleet/probe-files.ts'

const piecesOf = (path: string): AsyncIterable<Buffer> => createReadStream(path, { highWaterMark: 2 ** 19 })

/** By path, inode and time of change, because an upgrade replaces a file under a running coordinator. */
const checksums = new Map<string, Promise<string>>()
let compressing: Promise<unknown> = Promise.resolve()

/** Only the checksum decides: the Node that runs us may be another version, or made for another system. */
export async function findNode(architecture: Architecture): Promise<string | undefined> {
  const name = `node-linux-${architecture}`
  const folders = createRequire(import.meta.url).resolve.paths(name) ?? []
  for (const path of [...folders.map((folder) => join(folder, name, 'bin/node')), process.execPath])
    if ((await checksumOf(path).catch(() => null)) === nodeChecksums[architecture]) return path
  return undefined
}

async function checksumOf(path: string): Promise<string> {
  const { ino, ctimeMs } = await stat(path)
  const key = `${path} ${ino} ${ctimeMs}`
  const checksum = checksums.get(key) ?? hashFile(path)
  checksums.set(key, checksum)
  checksum.catch(() => checksums.delete(key))
  return await checksum
}

async function hashFile(path: string): Promise<string> {
  const hash = createHash('sha256')
  for await (const piece of piecesOf(path)) hash.update(piece)
  return hash.digest('hex')
}

/**
 * A gzip file with a member for each piece (RFC 1952, 2.2). All downloads together compress one piece at a
 * time, because name look-ups and signatures need the same four threads. A slow client holds up no other.
 */
export async function* compressed(path: string): AsyncGenerator<Buffer> {
  for await (const piece of piecesOf(path)) {
    const member = compressing.then(() => promisify(gzip)(piece, { level: 2, chunkSize: 2 ** 18 }))
    compressing = member.catch(() => {})
    yield await member
  }
}
