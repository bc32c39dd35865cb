/**
 * SMS Server Tools (smsd): a message is a file in its `outgoing` folder. smsd moves accepted messages to
 * `checked`, where they wait for the modem, and rejected ones to `failed`. A file that it has not picked up
 * can be withdrawn, so the outcome is known unless the folder hangs.
 */
import { chmod, readdir, readFile, rename, stat, unlink, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { Type } from 'typebox'
import { errorMessage, MailscoutError } from '../../../../common/errors.ts'
import { fileCalls, HungFolderError } from '../../../../common/host/file-calls.ts'
import { requireWritable } from '../../../../common/host/folders.ts'
import { type Runtime, sleep } from '../../../../common/runtime.ts'
import { gatewayMsMax } from '../../http/exchange.ts'
import type { Acceptance } from '../../http/verdict.ts'
import type { Sms } from './gateway.ts'
import type { KindOf } from './kind.ts'
import { bareNumber, needsUnicode } from './numbers.ts'

const pollMs = 250
/** A modem needs ten seconds per message. If a message waits this long, the modem is not working. */
const stuckMs = 5 * 60_000

const fields = { folder: Type.Optional(Type.String({ minLength: 1, maxLength: 1000 })) }

export const smstools: KindOf<typeof fields> = {
  fields,
  create({ name, kind, folder = '/var/spool/sms/outgoing' }, { runtime }) {
    return { name, kind, send: (sms) => send(folder, sms, runtime) }
  },
}

async function send(folder: string, sms: Sms, runtime: Runtime): Promise<Acceptance> {
  const attempt = Buffer.from(runtime.randomBytes(4)).toString('hex')
  // smsd exits if a file name is used twice.
  const name = `mailscout-${sms.reference.replace(/[^\w-]/g, '')}-${attempt}`
  const file = join(folder, name)
  await fileCalls
    .run(folder, () => handOver(file, messageFile(sms)))
    .catch((error: unknown) => {
      throw error instanceof HungFolderError ? unavailable(error.message) : error
    })
  await awaitPickUp(folder, name, runtime).catch((error: unknown) => {
    throw error instanceof HungFolderError
      ? new MailscoutError('GATEWAY_OUTCOME_UNKNOWN', error.message)
      : error
  })
  return { providerId: name, said: 'smsd has picked up the message' }
}

async function awaitPickUp(folder: string, name: string, runtime: Runtime): Promise<void> {
  const inSpool = <T>(work: () => Promise<T>) => fileCalls.run(folder, work)
  const file = join(folder, name)
  const untilMs = runtime.monotonicMs() + gatewayMsMax
  while (await inSpool(() => exists(file))) {
    if (runtime.monotonicMs() >= untilMs && (await inSpool(() => tryWithdraw(file)))) {
      const waited = `within ${gatewayMsMax / 1000} s`
      throw unavailable(`smsd did not pick up the message from ${folder} ${waited}: is it running?`)
    }
    await sleep(runtime, pollMs)
  }
  // The file is missing for a moment while smsd adds its reason to it.
  await sleep(runtime, pollMs)
  const reason = await inSpool(() => refusalOf(join(dirname(folder), 'failed', name)))
  if (reason !== undefined) throw new MailscoutError('GATEWAY_REFUSED', `smsd rejected it: ${reason}`)
  await inSpool(() => assertModemWorks(join(dirname(folder), 'checked'), runtime))
}

const unavailable = (text: string) => new MailscoutError('GATEWAY_UNAVAILABLE', text)

/** Encodes the text as Latin-1 if possible, otherwise as UTF-16BE. The header is always 8-bit text. */
export function messageFile({ to, text }: Pick<Sms, 'to' | 'text'>): Buffer {
  const isLatin = !needsUnicode(text) && /^[\n\x20-\x7e\xa1-\xff]*$/.test(text) && !text.includes('¤')
  const header = Buffer.from(`To: ${bareNumber(to)}\nAlphabet: ${isLatin ? 'ISO' : 'UCS'}\n\n`)
  const body = isLatin ? Buffer.from(text, 'latin1') : Buffer.from(text, 'utf16le').swap16()
  return Buffer.concat([header, body])
}

/** smsd ignores names that end in `.LOCK`, so the message gets its real name when it is complete. */
async function handOver(file: string, message: Buffer): Promise<void> {
  const unfinished = `${file}.LOCK`
  try {
    await writeFile(unfinished, message, { flag: 'wx' })
    // smsd may run as another user, on Debian even without the folder's group. If it cannot write into the
    // file, it makes a copy, so it must at least be able to read it.
    await chmod(unfinished, 0o664)
    await rename(unfinished, file)
  } catch (error) {
    await unlink(unfinished).catch(() => {})
    throw unavailable(errorMessage((await obstacleIn(dirname(file))) ?? error))
  }
}

/** The error with the commands that allow the folder, if that is why a message could not be written. */
const obstacleIn = (folder: string): Promise<unknown> =>
  requireWritable(folder, 'spool').catch((error: unknown) => error)

const exists = (file: string): Promise<boolean> => succeeds(stat(file))
const tryWithdraw = (file: string): Promise<boolean> => succeeds(unlink(file))
const succeeds = (work: Promise<unknown>): Promise<boolean> =>
  work.then(
    () => true,
    () => false,
  )

const refusalOf = (file: string): Promise<string | undefined> =>
  readFile(file, 'latin1').then(
    (text) => /^Fail_reason: *(.+)$/m.exec(text)?.[1] ?? 'without a reason',
    () => undefined,
  )

/** smsd accepts messages even while its modem is not working. They stay in `checked`. */
async function assertModemWorks(checked: string, runtime: Runtime): Promise<void> {
  const names = await readdir(checked).catch((): string[] => [])
  for (const name of names.filter((file) => !file.endsWith('.LOCK'))) {
    const sinceMs = await stat(join(checked, name)).then(
      ({ mtimeMs }) => mtimeMs,
      () => runtime.wallMs(),
    )
    const waitingMs = runtime.wallMs() - sinceMs
    if (waitingMs < stuckMs) continue
    const stuck = `has not sent ${name} for ${Math.floor(waitingMs / 60_000)} min`
    throw new MailscoutError('GATEWAY_QUEUED', `smsd has the message, but ${stuck}: is its modem working?`)
  }
}
