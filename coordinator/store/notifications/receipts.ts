import { storable } from '../../../common/storable.ts'
import type { NotificationKind } from '../../core/notifications/alert.ts'
import {
  type AcceptedNotification,
  type DeliveryChange,
  type Receipt,
  receiptMsMax,
} from '../../core/notifications/receipts.ts'
import { isRunning } from '../alerting/drills.ts'
import type { Part, Sql } from '../db/connection.ts'
import type { Narrowed } from '../db/narrowed.ts'
import type { DueRows, Selection } from '../queues/due-rows.ts'
import { addressIn } from '../queues/names.ts'
import type { Tables } from '../tables.ts'
import { changeNotifications } from './outbox.ts'

/** Keeps each gateway's first receipt, and marks it due if the notification is accepted. False if missing. */
export async function addReceipt(sql: Sql, id: string, gateway: string, receipt: Receipt): Promise<boolean> {
  const { count } = await sql`
    update pages set receipts = ${sql.json({ [gateway]: storable(receipt) })}::jsonb || receipts,
      receipt_due_at = case when state = 'accepted' then now() end
    where id = ${id}`
  return count > 0
}

/** Where a notification or a test went. */
export async function findAddress(sql: Sql, id: string): Promise<string | undefined> {
  const [row] = await sql<{ address: string }[]>`
    select address from pages where id = ${id} union all select address from sms_tests where id = ${id}`
  return row?.address
}

export type DueNotification = AcceptedNotification &
  Pick<Tables['pages'], 'id' | 'customer_id' | 'incident_id' | 'address' | 'recipient'> &
  Narrowed<Tables['pages'], { kind: NotificationKind }> & {
    /** The account that has accepted it. */
    carrier: Tables['pages']['gateway_fingerprint']
    accepted_ms: number
  }

export const receiptsToEvaluate: DueRows = {
  queue: 'receipts',
  table: 'pages',
  alias: 'p',
  column: 'receipt_due_at',
  key: (sql) => sql`p.id`,
  nameOf: addressIn('pages'),
}

/** Locks the notification whose receipts have been due for processing longest. */
export const claimDueReceipts = (sql: Sql, { isDue }: Selection) => lockReceipts(sql, isDue)

/** Empty unless they are due for processing. */
export const lockReceiptsOf = (sql: Sql, id: string) =>
  lockReceipts(sql, sql`p.id = ${id} and receipt_due_at <= now()`)

const lockReceipts = (sql: Sql, where: Part): Promise<DueNotification[]> => sql<DueNotification[]>`
    select p.id, p.customer_id, p.incident_id, p.kind, channel, address, gateway, receipts, queued_by,
      gateway_fingerprint as carrier, accepted_at as accepted_ms,
      recipient, delivery, (extract(epoch from now() - accepted_at) * 1000)::float8 as waited_ms,
      p.kind in ('down', 'unconfirmed') and not exists (
        select from pages line
        join incidents i on i.id = line.incident_id
        left join escalations e on e.subject_id = i.id and e.owner_id = p.customer_id
        where (line.id = p.id or line.merged_into = p.id)
          and e.acknowledged_at is null and i.resolved_at is null)
      or exists (select from drills d where d.id = p.drill_id and not ${isRunning(sql)}) as is_handled
    from pages p
    where ${where}
    order by receipt_due_at limit 1 for no key update of p skip locked`

/** Restores the receipt deadline after receipts that changed nothing. */
export async function keepWaiting(sql: Sql, id: string): Promise<void> {
  await sql`
    update pages set receipt_due_at = case when delivery = 'awaited'
      then accepted_at + ${receiptMsMax} * interval '1 millisecond' end
    where id = ${id}`
}

export async function changeDelivery(sql: Sql, id: string, change: DeliveryChange): Promise<void> {
  const { delivery, gateway, said, failsOver } = change
  const arrival = delivery === 'delivered' ? sql`, delivered_at = clock_timestamp()` : sql``
  const failure = `${gateway}: ${said}`
  const error = delivery === 'failed' ? sql`, last_error = ${failure}, last_failure = ${failure}` : sql``
  const again = failsOver ? sql`, state = 'pending', due_at = now()` : sql``
  await changeNotifications(
    sql,
    sql`delivery = ${delivery}, receipt_due_at = null ${error} ${arrival} ${again}`,
    sql`id = ${id}`,
  )
}
