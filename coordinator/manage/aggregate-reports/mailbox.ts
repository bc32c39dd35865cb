/** Reading and storing the settings of the report mailbox. */
import type { Static } from 'typebox'
import type { ReportMailbox as Typed } from '../../contract/aggregate-reports/mailbox.ts'
import { accountOf, type ReportMailbox } from '../../settings/report-mailbox.ts'
import { resetMailbox } from '../../store/aggregate-reports/mailbox.ts'
import { readAccountSecret } from '../access/account-login.ts'
import type { Actor, Tx } from '../actor.ts'
import { completeImap, readAccountCa } from '../settings/mail-account.ts'
import { saveAccount } from '../settings/settings.ts'

/** Fills in the defaults, and the stored secrets that the request keeps. */
export function readReportMailbox(typed: Static<typeof Typed>, stored: ReportMailbox | null): ReportMailbox {
  const { address, user = address, folder = 'INBOX' } = typed
  const imap = completeImap(typed.imap)
  const ca = typed.ca === undefined ? undefined : readAccountCa(typed.ca)
  // With another CA, the same name can be another server.
  const isSameHost = imap.host === stored?.imap.host && (ca === undefined || ca === stored.ca)
  const secret = readAccountSecret({ ...typed, user }, { path: '', host: imap.host, stored, isSameHost })
  return { address, user, ...secret, imap, folder, ...(ca !== undefined && { ca }) }
}

/** Null removes it. The stored reports stay. */
export async function saveReportMailbox(tx: Tx, actor: Actor, mailbox: ReportMailbox | null): Promise<void> {
  await saveAccount(tx, actor, 'report_mailbox', mailbox)
  await resetMailbox(tx.sql, mailbox && accountOf(mailbox))
}
