/**
 * The backup file format: gzipped JSON Lines, with a header followed by batches of table rows. The gzip
 * checksum detects a truncated or damaged file.
 */
import { createReadStream, createWriteStream, existsSync, rmSync } from 'node:fs'
import { rename, rm, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { createGunzip, createGzip } from 'node:zlib'
import { errorMessage, isMailscoutError, MailscoutError } from '../../../common/errors.ts'
import { isSystemError, systemReason } from '../../../common/host/failure.ts'
import type { Rows, Snapshot } from '../../store/db/backup.ts'
import { decrypted, encrypting } from './encryption.ts'
import { withinRoom } from './room.ts'

/** `keys` maps each file name in DATA_DIR/keys to its content. */
export type Backup = Snapshot & { made_at: string; keys: Record<string, string> }

const format = 'mailscout-backup 1'

/** Writes the file atomically, readable only by its owner. It gives up rather than fill the disk. */
export async function writeBackup(
  path: string,
  { rows, ...head }: Backup,
  passphrase: string | null,
): Promise<void> {
  async function* lines(): AsyncIterable<string> {
    yield `${JSON.stringify({ format, ...head })}\n`
    for await (const batch of rows) yield `${JSON.stringify(batch)}\n`
  }
  await requirePlaceFor(path)
  const draft = `${path}.${process.pid}.unfinished`
  // A signal ends the process without unwinding this function.
  const removeDraft = () => rmSync(draft, { force: true })
  process.once('exit', removeDraft)
  const file = createWriteStream(draft, { flags: 'wx', mode: 0o600, flush: true })
  const closed = new Promise<void>((resolve) => file.once('close', resolve))
  try {
    await pipeline(lines, createGzip({ level: 3 }), encrypting(passphrase), withinRoom(dirname(path)), file)
    await rename(draft, path)
  } catch (cause) {
    // After an early failure, the file may still be about to be created.
    file.destroy()
    await closed
    if (existsSync(draft)) await rm(draft)
    throw notWritten(path, systemReason(cause), cause)
  } finally {
    process.off('exit', removeDraft)
  }
}

/** Refuses before the work, which can take hours. */
async function requirePlaceFor(path: string): Promise<void> {
  const isFolder = (one: string) =>
    stat(one).then(
      (found) => found.isDirectory(),
      () => false,
    )
  if (await isFolder(path))
    throw notWritten(path, `it is a folder. Name a file, such as ${join(path, 'mailscout.backup')}`)
  if (!(await isFolder(dirname(path)))) throw notWritten(path, `there is no folder ${dirname(path)}`)
}

const notWritten = (path: string, reason: string, cause?: unknown) =>
  new MailscoutError('CONFIG_INVALID', `${path} was not written: ${reason}`, { cause })

/** Throws CONFIG_INVALID or DOCUMENT_MALFORMED. Iterating `rows` may throw the latter, even at the end. */
export async function readBackup(path: string, passphrase: string | null): Promise<Backup> {
  const objects = objectsIn(path, passphrase)
  const head = (await objects.next()).value as (Backup & { format: string }) | undefined
  if (head?.format !== format)
    throw new MailscoutError('DOCUMENT_MALFORMED', `${path} is not a backup that this version can read.`)
  return { ...head, rows: objects as AsyncIterable<Rows> }
}

async function* objectsIn(path: string, passphrase: string | null): AsyncGenerator<unknown> {
  const unpacked = createGunzip().setEncoding('utf8')
  // A pipeline error destroys `unpacked`, and is thrown by the loop below.
  pipeline(decrypted(createReadStream(path), passphrase), unpacked).catch(() => {})
  let rest = ''
  try {
    for await (const chunk of unpacked) {
      const lines = String(chunk).split('\n')
      lines[0] = rest + lines[0]
      rest = lines.pop() ?? ''
      for (const line of lines) yield JSON.parse(line)
    }
  } catch (cause) {
    if (isMailscoutError(cause)) throw cause
    if (isSystemError(cause))
      throw new MailscoutError('DOCUMENT_MALFORMED', `${path} cannot be read: ${systemReason(cause)}`)
    // The message of JSON.parse quotes its input, which may contain a key.
    const why = cause instanceof SyntaxError ? 'a line is not JSON' : errorMessage(cause)
    throw new MailscoutError('DOCUMENT_MALFORMED', `${path} is not a complete backup: ${why}`)
  }
}
