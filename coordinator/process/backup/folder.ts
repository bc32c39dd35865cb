/** Reads the folder of backups. */

import { constants, type FileHandle, open, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { isSystemError } from '../../../common/host/failure.ts'
import { type FoundFile, isBackupName, type OpenBackup } from '../../core/operations/daily-backups.ts'
import { passphraseMark } from './encryption.ts'

/** Runs file calls within the limits for a folder that may hang. */
export type InFolder = <T>(work: (folder: string) => Promise<T>) => Promise<T>

const chunkBytes = 256 * 1024

async function readAt(handle: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(length), 0, length, position)
  return buffer.subarray(0, bytesRead)
}

/** Only a regular file in the folder itself counts: a link could lead anywhere, and a pipe would block. */
async function openFile(folder: string, name: string) {
  if (!isBackupName(name)) return undefined
  const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK
  const handle = await open(join(folder, name), flags).catch(() => undefined)
  if (handle === undefined) return undefined
  try {
    const found = await handle.stat()
    if (found.isFile()) {
      const is_encrypted = (await readAt(handle, 0, passphraseMark.length)).toString() === passphraseMark
      return { handle, file: { name, bytes: found.size, made_ms: Math.round(found.mtimeMs), is_encrypted } }
    }
  } catch (error) {
    await handle.close()
    throw error
  }
  await handle.close()
  return undefined
}

/** Only backups are opened, because the folder may be shared with any number of other files. */
export async function listFiles(folder: string): Promise<FoundFile[]> {
  const files: FoundFile[] = []
  const names = await readdir(folder).catch((error: unknown) => {
    if (isSystemError(error, 'ENOENT')) return []
    throw error
  })
  for (const name of names) {
    const opened = await openFile(folder, name)
    await opened?.handle.close()
    files.push(opened?.file ?? { name, bytes: 0, made_ms: 0, is_encrypted: false })
  }
  return files
}

/** The facts and the content come from one open file, even if that is replaced or removed meanwhile. */
export async function openBackup(inFolder: InFolder, name: string): Promise<OpenBackup | undefined> {
  const opened = await inFolder((folder) => openFile(folder, name))
  if (opened === undefined) return undefined
  const { handle, file } = opened
  async function* chunks(): AsyncIterable<Buffer> {
    for (let position = 0; position < file.bytes;) {
      const chunk = await inFolder(() =>
        readAt(handle, position, Math.min(chunkBytes, file.bytes - position)),
      )
      if (chunk.length === 0) throw new Error(`${name} was shortened while it was read`)
      position += chunk.length
      yield chunk
    }
  }
  return { ...file, chunks: chunks(), close: () => void inFolder(() => handle.close()).catch(() => {}) }
}
