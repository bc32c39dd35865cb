/** Reads the new messages of the report mailbox. One coordinator at a time does, in batches. */

import { secondMs } from '../../../../../common/durations.ts'
import { isMailscoutError } from '../../../../../common/errors.ts'
import { uuidv7 } from '../../../../../common/runtime.ts'
import type { DatabaseContext } from '../../../../flow/context.ts'
import type { HeavyWork } from '../../../../flow/heavy-work.ts'
import type { Folder, Listed } from '../../../../flow/mailboxes/folder.ts'
import type { Queue } from '../../../../flow/queues/queue.ts'
import { accountOf, type ImapMailbox } from '../../../../settings/imap-mailbox.ts'
import type { InstallationSettings } from '../../../../settings/installation-settings.ts'
import { aggregateLimits, inMebibytes } from '../../core/limits.ts'
import type { Skip } from '../../core/report.ts'
import {
  type Cursor,
  claimMailbox,
  type Ending,
  holdMailbox,
  leaseS,
  mailboxToRead,
  readDueRetries,
  releaseMailbox,
  restartReading,
  saveSkipped,
} from '../../store/mailbox.ts'
import { type Batch, type Fetched, takeMessagesTask } from './take-messages.ts'

type Context = DatabaseContext & { settings: InstallationSettings; heavyWork: HeavyWork; signal: AbortSignal }

const batchMessagesMax = 250
const batchBytesMax = 4 * 2 ** 20

const skips = {
  tooLarge: { code: 'too_large', reason: `is larger than ${inMebibytes(aggregateLimits.packedBytes)}` },
  tooCostly: { code: 'too_large', reason: 'takes more time or memory than a worker process has' },
  unavailable: { code: 'unavailable', reason: 'cannot be fetched from the mail server' },
} satisfies Record<string, Skip>

type Reading = { mailbox: ImapMailbox; reader: string; cursor: Cursor }

export const mailboxQueue = (context: Context): Queue<Reading> => ({
  rows: mailboxToRead,
  title: 'Reading the report mailbox',
  async claim(sql, selection) {
    const mailbox = context.settings.reportMailbox
    if (mailbox === null) return []
    const reader = uuidv7(context.runtime)
    const cursors = await claimMailbox(sql, selection, accountOf(mailbox), reader)
    return cursors.map((cursor) => ({ mailbox, reader, cursor }))
  },
  keyOf: () => 'mailbox',
  leaseMs: leaseS * secondMs,
  perform: (reading) => readMailbox(context, reading),
})

async function readMailbox(context: Context, { mailbox, reader, cursor }: Reading): Promise<void> {
  const { database, runtime, settings, logger, signal } = context
  // Loaded here, because most installations never need the IMAP client.
  const { withFolder, MailboxError } = await import('../../../../flow/mailboxes/folder.ts')
  let ending: Ending = 'interrupted'
  try {
    const access = { ...settings.accessTo(mailbox), runtime, signal }
    ending = await withFolder(mailbox, access, (folder) => readFolder(context, folder, reader, cursor))
  } catch (error) {
    if (signal.aborted || !(error instanceof MailboxError)) throw error
    logger.warn({ reason: error.message }, 'the report mailbox cannot be read')
    ending = { problem: error.message }
  } finally {
    await releaseMailbox(database.system, reader, ending)
  }
}

async function readFolder(context: Context, folder: Folder, reader: string, cursor: Cursor): Promise<Ending> {
  const { system } = context.database
  const { uidValidity, messages } = folder
  const isRenumbered = cursor.uid_validity !== uidValidity
  if (isRenumbered)
    await system.begin(async (sql) => {
      if (await holdMailbox(sql, reader)) await restartReading(sql, uidValidity)
    })
  async function* pages(): AsyncIterable<Listed[]> {
    yield await listRetries(context, folder)
    yield* folder.listAfter(isRenumbered ? 0 : cursor.last_uid)
  }
  // The next batch is fetched while a worker stores the previous one.
  let storing = Promise.resolve(true)
  try {
    for await (const page of pages())
      for (const listed of inBatches(page)) {
        const [fetched, isOurs] = await Promise.all([fetchAll(folder, listed), storing])
        if (!isOurs) return 'interrupted'
        storing = store(context, { reader, messages, fetched })
        // Its error is thrown where it is awaited, which may be after the next page has been listed.
        storing.catch(() => {})
      }
    return (await storing) ? { messages } : 'interrupted'
  } finally {
    await Promise.allSettled([storing])
  }
}

/** Forgets those that have left the folder. */
async function listRetries({ database: { system } }: Context, folder: Folder): Promise<Listed[]> {
  const due = await readDueRetries(system, batchMessagesMax)
  if (due.length === 0) return []
  const listed = await folder.list(due.join())
  const gone = due.filter((uid) => !listed.some((one) => one.uid === uid))
  await saveSkipped(system, gone, [])
  return listed
}

function inBatches(page: readonly Listed[]): Listed[][] {
  const batches: Listed[][] = []
  let bytes = 0
  for (const one of page) {
    const last = batches.at(-1)
    bytes += one.size
    if (last !== undefined && last.length < batchMessagesMax && bytes <= batchBytesMax) last.push(one)
    else {
      batches.push([one])
      bytes = one.size
    }
  }
  return batches
}

async function fetchAll(folder: Folder, listed: readonly Listed[]): Promise<Fetched[]> {
  const fits = ({ size }: Listed) => size <= aggregateLimits.packedBytes
  const sources = await folder.fetch(listed.filter(fits).map(({ uid }) => uid))
  return listed.map((one) => {
    const bytes = sources.get(one.uid)
    return bytes ? { ...one, bytes } : { ...one, skip: fits(one) ? skips.unavailable : skips.tooLarge }
  })
}

/** A batch that ends its worker is halved until the message at fault is alone, so that it blocks no other. */
async function store(context: Context, batch: Batch): Promise<boolean> {
  const turn = { owner: 'aggregate reports', name: 'report mailbox' }
  const { fetched } = batch
  try {
    return await context.heavyWork.run(turn, takeMessagesTask, () => batch)
  } catch (error) {
    if (!isMailscoutError(error, 'RESOURCE_LIMIT') || fetched.every(({ skip }) => skip)) throw error
    if (!(await holdMailbox(context.database.system, batch.reader))) return false
    const half = Math.floor(fetched.length / 2)
    const parts =
      half > 0
        ? [fetched.slice(0, half), fetched.slice(half)]
        : [fetched.map(({ bytes: _, ...one }) => ({ ...one, skip: skips.tooCostly }))]
    for (const part of parts) if (!(await store(context, { ...batch, fetched: part }))) return false
    return true
  }
}
