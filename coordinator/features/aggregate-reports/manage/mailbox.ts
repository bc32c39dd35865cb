/** Stores the settings of the report mailbox. */

import type { Actor, Tx } from '../../../manage/actor.ts'
import { saveAccount } from '../../../manage/settings/settings.ts'
import { accountOf, type ImapMailbox } from '../../../settings/imap-mailbox.ts'
import { resetMailbox } from '../store/mailbox.ts'

/** Null removes it. The stored reports stay. */
export async function saveReportMailbox(tx: Tx, actor: Actor, mailbox: ImapMailbox | null): Promise<void> {
  await saveAccount(tx, actor, 'report_mailbox', mailbox)
  await resetMailbox(tx.sql, mailbox && accountOf(mailbox))
}
