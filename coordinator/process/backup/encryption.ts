/** An encrypted backup is the plain backup file in the age format, so the `age` tool can also decrypt it. */
import type { Readable } from 'node:stream'
import { errorMessage, MailscoutError } from '../../../common/errors.ts'

type Bytes = AsyncIterable<Uint8Array>

const ageMark = 'age-encryption.org/'
/** How a file begins that was encrypted with a passphrase. */
export const passphraseMark = `${ageMark}v1\n-> scrypt `
/** Needs 128 MiB. The default needs twice that, which a 1 GB host cannot spare while running `serve`. */
const scryptWorkFactor = 17

/** Returns a transform step for `pipeline`. */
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
  // Detect the format from the first bytes without reopening the file, because it may be a pipe.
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
