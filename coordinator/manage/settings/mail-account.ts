/** Reading and storing the built-in probe's mail account. */

import type { Static } from 'typebox'
import { type MailServer, protectsLess } from '../../../common/dialogue/tls-policy.ts'
import { errorMessage } from '../../../common/errors.ts'
import type { MailAccount as Typed } from '../../contract/settings/mail-account.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import type { MailAccount } from '../../settings/mail-account.ts'
import { sealSetting } from '../../settings/stored.ts'
import { approveAddress } from '../../store/fleet/probe-mail.ts'
import { saveSetting } from '../../store/settings/settings.ts'
import { readAccountSecret } from '../access/account-login.ts'
import type { Actor, Tx } from '../actor.ts'
import { fieldError } from '../errors.ts'
import { readCa } from '../monitors/pem.ts'
import { keepForwardAddress } from './forward-mailbox.ts'
import { saveAccount } from './settings.ts'

type TypedAccount = Static<typeof Typed>

/** Fills in the defaults, and the stored secrets that the request keeps. */
export function readMailAccount(typed: TypedAccount, stored: MailAccount | null): MailAccount {
  const { address, user = address } = typed
  const smtp = completeSmtp(typed.smtp)
  const imap = completeImap(typed.imap)
  const ca = typed.ca === undefined ? undefined : readAccountCa(typed.ca)
  // With another CA, the same name can be another server.
  const isSameHost =
    smtp.host === stored?.smtp.host &&
    imap.host === stored.imap.host &&
    (ca === undefined || ca === stored.ca)
  const isWeaker = protectsLess(smtp, stored?.smtp) || protectsLess(imap, stored?.imap)
  const reading = { path: '', host: smtp.host, stored, isSameHost, isWeaker }
  const secret = readAccountSecret({ ...typed, user }, reading)
  return { address, user, ...secret, smtp, imap, ...(ca !== undefined && { ca }) }
}

export function readAccountCa(pasted: string): string {
  try {
    return readCa(pasted)
  } catch (error) {
    throw fieldError('ca', errorMessage(error))
  }
}

export const completeSmtp = (typed: TypedAccount['smtp']): MailServer =>
  completeServer('smtp', typed, { implicit: 465, starttls: 587, none: 25 }, 'starttls')

export const completeImap = (typed: TypedAccount['imap']): MailServer =>
  completeServer('imap', typed, { implicit: 993, starttls: 143, none: 143 }, 'implicit')

function completeServer(
  field: string,
  { host, port, tls, verify_tls }: TypedAccount['smtp'],
  ports: Record<MailServer['tls'], number>,
  usual: MailServer['tls'],
): MailServer {
  const ofPort = (['implicit', 'starttls'] as const).find((mode) => ports[mode] === port)
  const mode = tls ?? ofPort ?? usual
  // This mismatch would otherwise show only as a timeout.
  if (ofPort !== undefined && (mode === 'implicit') !== (ofPort === 'implicit'))
    throw fieldError(`${field}.tls`, `does not match port ${port}: leave it at its default`)
  return { host, port: port ?? ports[mode], tls: mode, ...(verify_tls === false && { verify_tls }) }
}

/** Null removes it. */
export async function saveMailAccount(tx: Tx, actor: Actor, account: MailAccount | null): Promise<void> {
  await keepForwardAddress(tx, actor, account)
  await saveAccount(tx, actor, 'mail_account', account)
  if (account === null)
    await saveSetting(tx.sql, sealSetting(tx.secretKeys(), 'smtp_uses_mail_account', false))
  else await approveAddress(tx.sql, builtInProbeId, account.address)
}
