/** Records which SMS replies have been handled. */
import { storableText } from '../../../common/storable.ts'
import type { Sql } from '../db/connection.ts'

const idLengthMax = 200

/** False if this message was already recorded. */
export async function noteReply(sql: Sql, gateway: string, messageId: string): Promise<boolean> {
  const { count } = await sql`
    insert into sms_replies (gateway, message_id)
    values (${gateway}, ${storableText(messageId.slice(0, idLengthMax))})
    on conflict do nothing`
  return count > 0
}
