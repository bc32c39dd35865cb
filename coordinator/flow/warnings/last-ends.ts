/** Sends the ends of a deleted customer's warnings, which are deleted before any review could. */
import { subjectOf } from '../../core/warnings/kinds.ts'
import type { WarningRow } from '../../store/warnings/rows.ts'
import type { Transaction } from '../context.ts'
import { type Subject, sendWarning } from './send.ts'

/** Neither maintenance nor flapping delays them. */
export async function sendLastEnds(tx: Transaction, warnings: readonly WarningRow[]): Promise<void> {
  for (const warning of warnings) {
    const { customer_id, customer_name, now_ms } = warning
    const type = subjectOf(warning.kind)
    const subject: Subject = {
      type,
      id: warning.subject_id,
      name: warning.subject_name ?? '',
      owner_id: customer_id,
      customer: type === 'destination' ? undefined : { id: customer_id, name: customer_name ?? '' },
      situation: { now_ms, mail_arrives: false },
      audienceOf: () => ({ asked: 'once', toWarn: async () => [] }),
    }
    // Those of monitors and reporters have been closed with their subjects.
    const closed_ms = warning.closed_ms ?? now_ms
    const close_reason = warning.close_reason ?? 'destination_removed'
    await sendWarning(tx, subject, { ...warning, closed_ms, close_reason, flapping: false })
  }
}
