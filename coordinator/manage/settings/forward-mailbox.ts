/** Changes of the forward mailbox. Customers' rules name its address, so that never changes unnoticed. */
import { mailboxOf } from '../../../common/mail/plus-address.ts'
import { restartForwards } from '../../flow/monitors/restart.ts'
import { forwardAccountOf, hidesOwnMail } from '../../settings/forward-mailbox.ts'
import type { ImapMailbox } from '../../settings/imap-mailbox.ts'
import type { MailAccount } from '../../settings/mail-account.ts'
import { type StoredSettings, sealSetting } from '../../settings/stored.ts'
import { announce } from '../../store/db/announce.ts'
import { listProbeAccounts } from '../../store/fleet/probes.ts'
import { countForwards } from '../../store/monitors/forwards.ts'
import { lockSettings, saveSetting } from '../../store/settings/settings.ts'
import type { Actor, Tx } from '../actor.ts'
import { fieldError } from '../errors.ts'
import { readStored, saveAccount } from './settings.ts'

const isSameAddress = (a: { address: string } | null, b: { address: string } | null): boolean =>
  mailboxOf(a?.address ?? '') === mailboxOf(b?.address ?? '')

/** Whether the forwards that exist need another address once this is the mailbox. */
export function movesForwards(before: StoredSettings, mailbox: ImapMailbox | null): boolean {
  const was = forwardAccountOf(before)
  return was !== null && !isSameAddress(was, forwardAccountOf({ ...before, forward_mailbox: mailbox }))
}

/** Null removes it. `mayRestart`: the operator accepts that all forwards must be set up again. */
export async function saveForwardMailbox(
  tx: Tx,
  actor: Actor,
  mailbox: ImapMailbox | null,
  { mayRestart }: { mayRestart: boolean },
): Promise<void> {
  await lockSettings(tx.sql)
  const before = await readStored(tx)
  if (mailbox !== null && hidesOwnMail(mailbox)) await requireNoSender(tx, mailbox, before.mail_account)
  const was = forwardAccountOf(before)
  const affected = movesForwards(before, mailbox) ? await countForwards(tx.sql) : 0
  if (affected > 0 && !mayRestart)
    throw fieldError(
      'restart_monitors',
      `must be confirmed, because monitors that are forwarded to ${was?.address} (${affected}) will be ` +
        'pending, and alert nobody, until their rules have a new address',
      'CONFLICT',
    )
  await saveAccount(tx, actor, 'forward_mailbox', mailbox)
  if (affected === 0) return
  await restartForwards(tx)
  await announce(tx.sql, 'assign')
}

async function requireNoSender(
  { sql }: Tx,
  mailbox: ImapMailbox,
  account: MailAccount | null,
): Promise<void> {
  const senders = (await listProbeAccounts(sql)).map(({ return_address }) => ({
    address: return_address ?? '',
  }))
  if ([account, ...senders].some((sender) => isSameAddress(sender, mailbox)))
    throw fieldError(
      'address',
      'sends test messages, and Gmail hides their forwarded copies: use another account',
    )
}

/** Before the built-in probe's account changes: if forwards go to the old one, they go on doing so. */
export async function keepForwardAddress(tx: Tx, actor: Actor, account: MailAccount | null): Promise<void> {
  await lockSettings(tx.sql)
  const before = await readStored(tx)
  const was = forwardAccountOf(before)
  const will = forwardAccountOf({ ...before, mail_account: account })
  if (will !== null && hidesOwnMail(will) && isSameAddress(will, account))
    throw fieldError(
      'address',
      'is the forward mailbox, and Gmail hides copies of its own mail: use another account',
    )
  if (was === null || isSameAddress(was, will) || (await countForwards(tx.sql)) === 0) return
  await saveAccount(tx, actor, 'forward_mailbox', was)
  const rotated = sealSetting(
    tx.secretKeys(),
    'forward_mailbox_refresh_token',
    before.mail_account_refresh_token,
  )
  await saveSetting(tx.sql, rotated)
}
