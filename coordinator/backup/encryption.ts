/** A backup under a passphrase is the plain file in the age format, so the `age` tool can open it too. */
import type { Readable } from 'node:stream'
import { errorMessage, MailscoutError } from '../../common/errors.ts'

type Bytes = AsyncIterable<Uint8Array>

const ageMark = 'age-encryption.org/'
/** It needs 128 MiB. The default needs twice that, which a host with 1 GB cannot spare beside `serve`. */
const scryptWorkFactor = 17

/** A step of a pipeline. */
export const encrypting = (passphrase: string | null) =>
  async function* (plain: Bytes): Bytes {
    if (passphrase === null) return yield* plain
    const encrypter = new (await import('age-encryption')).Encrypter()
    encrypter.setPassphrase(passphrase)
    encrypter.setScryptWorkFactor(scryptWorkFactor)
    yield* await encrypter.encrypt(ReadableStream.from(plain))
  }

/** Passes a plain file through. Throws CONFIG_INVALID for an encrypted one without the right passphrase. */
export async function* decrypted(file: Readable, passphrase: string | null): Bytes {
  // By its first bytes and without opening it twice, because it may be a pipe.
  const chunks: AsyncIterator<Buffer> = file[Symbol.asyncIterator]()
  const { value: first = Buffer.alloc(0) } = await chunks.next()
  async function* whole(): Bytes {
    yield first
    yield* { [Symbol.asyncIterator]: () => chunks }
  }
  if (first.toString('latin1', 0, ageMark.length) !== ageMark) return yield* whole()
  if (passphrase === null)
    throw new MailscoutError('CONFIG_INVALID', 'This backup is encrypted: set MAILSCOUT_BACKUP_PASSPHRASE.')
  const decrypter = new (await import('age-encryption')).Decrypter()
  decrypter.addPassphrase(passphrase)
  yield* await decrypter.decrypt(ReadableStream.from(whole())).catch((error: unknown) => {
    if (!errorMessage(error).startsWith('no identity matched')) throw error
    throw new MailscoutError('CONFIG_INVALID', 'This backup was encrypted with another passphrase.')
  })
}
