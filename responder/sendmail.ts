/** The local `sendmail` is always available, queues messages, and works where SELinux forbids sockets. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { accessSync, constants } from 'node:fs'
import { MailscoutError } from '../common/errors.ts'

const outputCharsMax = 500

/** The first of these programs that this user may run. */
export const findSendmail = (paths: readonly string[]): string | undefined => paths.find(isExecutable)

/** Resolves when sendmail has accepted the reply. Otherwise throws SUBMISSION_FAILED with its output. */
export async function handToSendmail(
  paths: readonly string[],
  answer: { mail: string; from: string; to: string },
): Promise<void> {
  const path = findSendmail(paths)
  if (path === undefined)
    throw new MailscoutError(
      'SUBMISSION_FAILED',
      `No sendmail at ${paths.join(' or ')}: set "sendmail" or "submit".`,
    )
  // No shell; `--` so that no address can be read as an option.
  const child = spawn(path, ['-i', '-f', answer.from || '<>', '--', answer.to], {
    stdio: ['pipe', 'pipe', 'pipe'],
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      if (output.length < outputCharsMax) output += chunk.toString('latin1')
    })
  }
  // A sendmail that exits early closes the pipe. Its exit status is more informative than EPIPE.
  child.stdin.on('error', () => {})
  // sendmail expects native line endings, and converts them to CRLF itself.
  child.stdin.end(answer.mail.replace(/\r\n/g, '\n'), 'latin1')
  const [status, signal] = await ended(child, path)
  if (status === 0) return
  const words = output
    .replace(/[^\x20-\x7e]+/g, ' ')
    .trim()
    .slice(0, outputCharsMax)
  throw new MailscoutError(
    'SUBMISSION_FAILED',
    `${path} rejected the reply (${signal ?? `status ${status}`}): ${words}`,
  )
}

async function ended(child: ReturnType<typeof spawn>, path: string): Promise<[number | null, string | null]> {
  try {
    const [status, signal] = await once(child, 'close')
    return [status, signal]
  } catch (error) {
    throw new MailscoutError('SUBMISSION_FAILED', `${path} could not be run.`, { cause: error })
  }
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK)
    return true
  } catch {
    return false
  }
}
