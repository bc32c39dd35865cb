/**
 * The file of a backup: gzip of one JSON object a line, first its head and then rows of tables. Gzip's own
 * checksum shows a file that is cut or damaged.
 */
import { createReadStream, createWriteStream } from 'node:fs'
import { rename, rm } from 'node:fs/promises'
import { pipeline } from 'node:stream/promises'
import { createGunzip, createGzip } from 'node:zlib'
import { errorMessage, isMailscoutError, MailscoutError } from '../../common/errors.ts'
import type { Rows, Snapshot } from '../store/db/backup.ts'
import { decrypted, encrypting } from './encryption.ts'

/** `keys`: the text of each file in DATA_DIR/keys, by its name. */
export type Backup = Snapshot & { made_at: string; keys: Record<string, string> }

const format = 'mailscout-backup 1'

/** Whole or not at all, and for its owner alone. */
export async function writeBackup(
  path: string,
  { rows, ...head }: Backup,
  passphrase: string | null,
): Promise<void> {
  async function* lines(): AsyncIterable<string> {
    yield `${JSON.stringify({ format, ...head })}\n`
    for await (const batch of rows) yield `${JSON.stringify(batch)}\n`
  }
  const draft = `${path}.${process.pid}.unfinished`
  try {
    const file = createWriteStream(draft, { flags: 'wx', mode: 0o600, flush: true })
    await pipeline(lines, createGzip({ level: 3 }), encrypting(passphrase), file)
    await rename(draft, path)
  } catch (cause) {
    await rm(draft, { force: true })
    throw new MailscoutError('CONFIG_INVALID', `${path} was not written: ${errorMessage(cause)}`, { cause })
  }
}

/** Throws CONFIG_INVALID or DOCUMENT_MALFORMED. `rows` may throw the latter up to their very end. */
export async function readBackup(path: string, passphrase: string | null): Promise<Backup> {
  const objects = objectsIn(path, passphrase)
  const head = (await objects.next()).value as (Backup & { format: string }) | undefined
  if (head?.format !== format)
    throw new MailscoutError('DOCUMENT_MALFORMED', `${path} is not a backup that this version can read.`)
  return { ...head, rows: objects as AsyncIterable<Rows> }
}

async function* objectsIn(path: string, passphrase: string | null): AsyncGenerator<unknown> {
  const unpacked = createGunzip().setEncoding('utf8')
  // Its errors destroy `unpacked`, and are thrown below.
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
    // JSON.parse would quote the text, which may be a key.
    const why = cause instanceof SyntaxError ? 'a line is not JSON' : errorMessage(cause)
    throw new MailscoutError('DOCUMENT_MALFORMED', `${path} is not a complete backup: ${why}`)
  }
}
