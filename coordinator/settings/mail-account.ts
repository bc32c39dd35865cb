/** An outside account through which the built-in probe sends test messages and receives replies. */

import { createHash } from 'node:crypto'
import type { MailServer } from '../../common/dialogue/tls-policy.ts'
import type { MailSetting } from '../../common/wire/probe-mail.ts'
import type { AccountSecret } from '../channels/email/account.ts'
import type { MailPlan } from '../core/fleet/mail-change.ts'
import type { SettingRow } from '../store/settings/settings.ts'

export type MailAccount = AccountSecret & {
  address: string
  user: string
  smtp: MailServer
  imap: MailServer
  /** A private CA that is trusted for both servers, as PEM. */
  ca?: string
}

export function mailPlanOf(account: MailAccount | null): MailPlan {
  if (account === null) return { return_address: null }
  const { address, user, oauth, imap, smtp, ca } = account
  return {
    return_address: address,
    account: { user, uses_oauth: oauth !== undefined, imap, smtp, ...(ca !== undefined && { ca }) },
  }
}

/** The account as the built-in probe's central setting. */
export function builtInMailOf(account: MailAccount | null, rows: readonly SettingRow[]): MailSetting {
  const plan = mailPlanOf(account)
  // The plan keeps the id apart from the forward mailbox's, which may come from the same row.
  return { ...plan, id: idOfSetting(rows, 'mail_account', JSON.stringify(plan)) }
}

/** It derives from the ciphertext, so it is new with every change, and all coordinators agree on it. */
export const idOfSetting = (rows: readonly SettingRow[], name: string, salt = ''): string =>
  createHash('sha256')
    .update(salt)
    .update(rows.find((row) => row.name === name)?.box ?? '')
    .digest('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5')
