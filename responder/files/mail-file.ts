/** Reads a message from a file written by a mail server, a script or a person. */
import { open, stat } from 'node:fs/promises'
import { MailscoutError } from '../../common/errors.ts'
import { messageBytesMax } from '../../common/mail/message.ts'

/** The start of the message, which is enough for a decision. Throws unless it is a readable regular file. */
export async function readMailFile(path: string): Promise<Buffer> {
  // Reading a device or a pipe might never end.
  if (!(await stat(path)).isFile()) throw new MailscoutError('MAIL_MALFORMED', `${path} is not a file`)
  const file = await open(path, 'r')
  try {
    const bytes = Buffer.alloc(messageBytesMax)
    let length = 0
    // A network share may return fewer bytes than requested.
    while (length < bytes.length) {
      const { bytesRead } = await file.read(bytes, length, bytes.length - length)
      if (bytesRead === 0) break
      length += bytesRead
    }
    return asMail(bytes.subarray(0, length))
  } finally {
    await file.close()
  }
}

/** Scripts on Windows may write text in UTF-16, or with a byte-order mark. */
function asMail(bytes: Buffer): Buffer {
  const encoding = encodingByMark(bytes)
  return encoding === undefined ? bytes : Buffer.from(new TextDecoder(encoding).decode(bytes))
}

function encodingByMark([first, second, third]: Buffer): string | undefined {
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  if (first === 0xfe && second === 0xff) return 'utf-16be'
  return first === 0xef && second === 0xbb && third === 0xbf ? 'utf-8' : undefined
}
