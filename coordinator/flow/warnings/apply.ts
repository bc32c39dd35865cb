/** The second half of every review: stores what core/warnings/reconcile.ts has decided, and sends it. */
import { isDeepStrictEqual } from 'node:util'
import { isOpen } from '../../core/warnings/reconcile.ts'
import type { Warning } from '../../core/warnings/warning.ts'
import { type Announced, dropWarnings, saveWarning } from '../../store/warnings/warnings.ts'
import type { Transaction } from '../context.ts'
import { type Sent, type Subject, sendWarning } from './send.ts'

/** `changed` is for `announceWarnings`. `waits`: the times at which a notification is to be tried again. */
export type Applied = { changed: Announced[]; waits: number[] }

export type Review = {
  subject: Subject
  known: readonly Warning[]
  warnings: readonly Warning[]
  /** Hands a warning that escalates to the alerting engine. */
  escalate?: ((warning: Warning) => Promise<Sent>) | undefined
}

export async function applyReview(
  tx: Transaction,
  { subject, known, warnings, escalate }: Review,
): Promise<Applied> {
  const applied: Applied = { changed: [], waits: [] }
  const stored = new Map(known.map((warning) => [warning.id, warning]))
  await dropWarnings(tx.sql, [...new Set(stored.keys()).difference(new Set(warnings.map(({ id }) => id)))])
  for (const warning of warnings) {
    const { id, kind } = warning
    const before = stored.get(id)
    const owned = { customer_id: subject.owner_id, subject_id: subject.id }
    const needsSaving = !isDeepStrictEqual(before, warning)
    if (needsSaving) await saveWarning(tx.sql, { ...warning, ...owned })
    if (warning.pending_seen_ms !== null) continue
    const { is_changed, wait_ms } = await (warning.escalates && escalate
      ? escalate(warning)
      : sendWarning(tx, subject, warning))
    if (wait_ms !== undefined) applied.waits.push(wait_ms)
    if (needsSaving || is_changed) applied.changed.push({ ...owned, id, kind })
    if (isOpen(warning) !== (before !== undefined && isOpen(before)))
      tx.logger.info(
        { [subject.type]: subject.id, finding: id, kind },
        isOpen(warning) ? 'a warning opened' : 'a warning closed',
      )
  }
  return applied
}
