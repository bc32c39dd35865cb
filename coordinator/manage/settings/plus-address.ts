/** Keeps the last test of a plus address, because it matters only when somebody sets up a forward. */
import type { PlusAddressTest } from '../../contract/settings/plus-address.ts'
import { forwardAccountOf } from '../../settings/forward-mailbox.ts'
import type { ImapMailbox } from '../../settings/imap-mailbox.ts'
import { type StoredSettings, sealSetting } from '../../settings/stored.ts'
import { announce } from '../../store/db/announce.ts'
import { lockSettings, saveSetting } from '../../store/settings/settings.ts'
import type { Tx } from '../actor.ts'
import { readStored } from './settings.ts'

const keyOf = (mailbox: ImapMailbox | null): string =>
  JSON.stringify(mailbox && [mailbox.address, mailbox.imap.host, mailbox.user, mailbox.folder])

export async function savePlusAddressTest(tx: Tx, tested: ImapMailbox, test: PlusAddressTest): Promise<void> {
  await lockSettings(tx.sql)
  const mailbox = keyOf(tested)
  // Another mailbox may have been saved during the test.
  if (mailbox !== keyOf(forwardAccountOf(await readStored(tx)))) return
  await saveSetting(tx.sql, sealSetting(tx.secretKeys(), 'plus_address_test', { mailbox, test }))
  await announce(tx.sql, 'settings')
}

/** Undefined unless it was of the mailbox in use. */
export function lastPlusAddressTest(stored: StoredSettings): PlusAddressTest | undefined {
  const last = stored.plus_address_test
  return last?.mailbox === keyOf(forwardAccountOf(stored)) ? last.test : undefined
}
