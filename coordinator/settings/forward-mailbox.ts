/** Which mailbox receives the forwarded test messages. */
import type { ForwardMailbox } from '../../common/wire/assignment.ts'
import { isAtGoogle } from '../core/monitors/quotas/providers.ts'
import type { SettingRow } from '../store/settings/settings.ts'
import type { ImapMailbox } from './imap-mailbox.ts'
import { idOfSetting } from './mail-account.ts'
import type { StoredSettings } from './stored.ts'

type Stored = Pick<StoredSettings, 'forward_mailbox' | 'mail_account'>

/** Gmail keeps a forwarded copy of a message that the account itself has sent out of its inbox. */
export const hidesOwnMail = ({ address, imap }: Pick<ImapMailbox, 'address' | 'imap'>): boolean =>
  isAtGoogle({ address, hosts: [imap.host] })

/** Without a mailbox of its own, the built-in probe's account serves if it can. */
export function forwardAccountOf({ forward_mailbox, mail_account }: Stored): ImapMailbox | null {
  if (forward_mailbox !== null || mail_account === null || hidesOwnMail(mail_account)) return forward_mailbox
  const { smtp: _, ...account } = mail_account
  return { ...account, folder: 'INBOX' }
}

/** As probes get it. */
export function forwardMailboxOf(stored: Stored, rows: readonly SettingRow[]): ForwardMailbox | null {
  const account = forwardAccountOf(stored)
  if (account === null) return null
  const { address, imap, ca, folder, user, oauth } = account
  const secret = idOfSetting(rows, stored.forward_mailbox === null ? 'mail_account' : 'forward_mailbox')
  return { address, ...imap, ...(ca && { ca }), folder, user, secret, uses_oauth: oauth !== undefined }
}
