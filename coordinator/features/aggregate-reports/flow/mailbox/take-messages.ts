/** Stores the reports of some messages, and moves the cursor in the same transaction. Runs in a worker. */
import { dayMs } from '../../../../../common/durations.ts'
import { plainText } from '../../../../../common/mail/headers.ts'
import type { TaskContext } from '../../../../flow/heavy-work.ts'
import type { Listed } from '../../../../flow/mailboxes/folder.ts'
import { withRetry } from '../../../../store/db/retry.ts'
import type { Skip } from '../../core/report.ts'
import { holdMailbox, saveProgress, saveSkipped } from '../../store/mailbox.ts'
import type { Taken } from '../take.ts'

export type Fetched = Listed & ({ bytes: Uint8Array; skip?: never } | { bytes?: never; skip: Skip })

/** `fetched`: by UID. `messages`: how many the folder holds. */
export type Batch = { reader: string; messages: number; fetched: Fetched[] }

const unverified: Skip = {
  code: 'unverified',
  reason: 'counts as unauthenticated, because DNS gave no answer for its DKIM key',
}

/** False if this reader no longer holds the mailbox. */
export async function takeMessages(context: TaskContext, batch: Batch): Promise<boolean> {
  // Loaded here, so that the coordinator's own process never holds the parsers.
  const { readFiles, storeReports } = await import('../take.ts')
  const { database, runtime } = context
  const { reader, messages, fetched } = batch
  const nowMs = await database.nowMs()
  const arrived = fetched.map((one) => ({ ...one, received_ms: Math.min(one.received_ms || nowMs, nowMs) }))
  const files = arrived.flatMap(({ uid, received_ms, bytes }) =>
    bytes
      ? { uid, received_ms, name: '', bytes: Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length) }
      : [],
  )
  const items = await readFiles(context, files)
  return await withRetry(runtime, () =>
    database.system.begin(async (sql) => {
      if (!(await holdMailbox(sql, reader))) return false
      const taken = await storeReports({ sql, runtime }, items, null)
      const byUid = Map.groupBy(taken, ({ file }) => file.uid)
      const skipped = arrived.flatMap(({ uid, received_ms, skip: known }) => {
        const own = byUid.get(uid) ?? []
        const skip = known ?? skipOf(own)
        if (skip === undefined) return []
        const sender = plainText(own[0]?.message?.from ?? '', 320)
        return { ...skip, uid, received_ms, sender, is_retried: isRetried(skip, nowMs - received_ms) }
      })
      await saveSkipped(
        sql,
        fetched.map(({ uid }) => uid),
        skipped,
      )
      const count = (status: string) => taken.filter((one) => one.status === status).length
      await saveProgress(sql, {
        messages,
        last_uid: fetched.at(-1)?.uid ?? 0,
        messages_read: fetched.at(-1)?.place ?? 0,
        reports: count('stored'),
        duplicates: count('duplicate'),
        last_report_ms: taken.findLast(({ report }) => report)?.file.received_ms ?? null,
      })
      return true
    }),
  )
}

/** The key of an old message may be gone with its name server, and no warning needs that message. */
const isRetried = ({ code }: Skip, ageMs: number): boolean =>
  code === 'unavailable' || (code === 'unverified' && ageMs < 3 * dayMs)

function skipOf(taken: readonly Taken<unknown>[]): Skip | undefined {
  const { name, refusal } = taken.find((one) => one.refusal) ?? {}
  if (refusal === undefined) return taken.some(({ is_undecided }) => is_undecided) ? unverified : undefined
  return name ? { code: refusal.code, reason: `has ${name}, which ${refusal.reason}` } : refusal
}

export const takeMessagesTask = { module: import.meta.url, run: takeMessages }
