/** Sends a warning or another notice once, however often and by however many coordinators it is seen. */
import type { Destination } from '../../core/alerting/inputs.ts'
import type { Notice } from '../../core/notifications/alert.ts'
import type { NoticeKey } from '../../core/notifications/once.ts'
import { claimNotice } from '../../store/notifications/notice-keys.ts'
import type { Transaction } from '../context.ts'
import { operatorsOf, writeNotices } from './write-notifications.ts'

/** `owner_id`: the customer or the team that the destinations belong to. Null for the operator. */
export type AddressedNotice = { owner_id: string | null; notice: Notice; to: readonly Destination[] }

/** Returns false, and writes nothing, if a notice with this key has been sent. */
export async function notifyOnce(
  tx: Transaction,
  key: NoticeKey,
  notices: readonly AddressedNotice[],
): Promise<boolean> {
  if (!(await claimNotice(tx.sql, key))) return false
  for (const { owner_id, notice, to } of notices) await writeNotices(tx, owner_id, notice, to)
  return true
}

export const notifyOperatorOnce = (
  tx: Transaction,
  subject_id: string,
  notice: Notice & Pick<NoticeKey, 'type'>,
): Promise<boolean> =>
  notifyOnce(tx, { type: notice.type, subject_id }, [{ owner_id: null, notice, to: operatorsOf(tx) }])
