/** Reads and tests the settings of one of the operator's mailboxes. */

import type { Static, TObject } from 'typebox'
import { protectsLess } from '../../../common/dialogue/tls-policy.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { imapMailboxFields } from '../../contract/settings/imap-mailbox.ts'
import type { ImapMailbox } from '../../settings/imap-mailbox.ts'
import type { InstallationSettings } from '../../settings/installation-settings.ts'
import { readAccountSecret } from '../access/account-login.ts'
import { fieldError } from '../errors.ts'
import { completeImap, readAccountCa } from './mail-account.ts'

const testMsMax = 60_000

/** Fills in the defaults, and the stored secrets that the request keeps. */
export function readImapMailbox(
  typed: Static<TObject<typeof imapMailboxFields>>,
  stored: ImapMailbox | null,
): ImapMailbox {
  const { address, user = address, folder = 'INBOX' } = typed
  const imap = completeImap(typed.imap)
  const ca = typed.ca === undefined ? undefined : readAccountCa(typed.ca)
  // With another CA, the same name can be another server.
  const isSameHost = imap.host === stored?.imap.host && (ca === undefined || ca === stored.ca)
  const reading = {
    path: '',
    host: imap.host,
    stored,
    isSameHost,
    isWeaker: protectsLess(imap, stored?.imap),
  }
  const secret = readAccountSecret({ ...typed, user }, reading)
  return { address, user, ...secret, imap, folder, ...(ca !== undefined && { ca }) }
}

export async function testLogin(
  { settings, runtime }: { settings: InstallationSettings; runtime: Runtime },
  mailbox: ImapMailbox,
): Promise<void> {
  const { withFolder, MailboxError } = await import('../../flow/mailboxes/folder.ts')
  const access = { ...settings.accessTo(mailbox), runtime, signal: AbortSignal.timeout(testMsMax) }
  await withFolder(mailbox, access, async () => {}).catch((error: unknown) => {
    throw error instanceof MailboxError ? fieldError('imap.host', `failed the test: ${error.message}`) : error
  })
}
