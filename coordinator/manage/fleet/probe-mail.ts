/** Trying and saving a probe's central mail settings. */
import { MailscoutError } from '../../../common/errors.ts'
import { mailboxOf } from '../../../common/mail/plus-address.ts'
import { uuidv7 } from '../../../common/runtime.ts'
import { type MailPlan, otherUserOf } from '../../core/fleet/mail-change.ts'
import { builtInProbeId } from '../../core/operations/built-in.ts'
import { hidesOwnMail } from '../../settings/forward-mailbox.ts'
import { openLogin, sealLogin } from '../../settings/probe-mail.ts'
import { announce } from '../../store/db/announce.ts'
import {
  approveAddress,
  findSavedMail,
  listMailOfOthers,
  saveProbeMail,
} from '../../store/fleet/probe-mail.ts'
import { lockSettings } from '../../store/settings/settings.ts'
import { type Actor, audit, type Tx } from '../actor.ts'
import { fieldError } from '../errors.ts'
import { readStored } from '../settings/settings.ts'
import { lockedProbe } from './probes.ts'
import { fromBuiltInAccount, type Mail, noMail } from './read-probe-mail.ts'
import { askProbe } from './requests.ts'

/** `id` is null if nothing was ever saved, and for the built-in probe. */
export async function readSavedMail(tx: Tx, probeId: string): Promise<Mail & { id: string | null }> {
  if (probeId === builtInProbeId)
    return { id: null, ...fromBuiltInAccount((await readStored(tx)).mail_account) }
  const row = await findSavedMail(tx.sql, probeId)
  if (row === undefined) return { id: null, ...noMail }
  const { id, ...plan } = row.setting
  return { id, plan, login: openLogin(tx.secretKeys(), row) }
}

export async function requireUnusedMailbox(tx: Tx, probeId: string, plan: MailPlan): Promise<void> {
  const { mail_account, forward_mailbox: forwards } = await readStored(tx)
  const others = (await listMailOfOthers(tx.sql, probeId)).map((other) =>
    other.id === builtInProbeId ? { ...other, setting: fromBuiltInAccount(mail_account).plan } : other,
  )
  const user = otherUserOf(plan, others)
  if (user !== undefined)
    throw fieldError('address', `or its mailbox is used by the probe ${user}: each needs its own`, 'CONFLICT')
  if (
    forwards &&
    hidesOwnMail(forwards) &&
    mailboxOf(forwards.address) === mailboxOf(plan.return_address ?? '')
  )
    throw fieldError(
      'address',
      'is the forward mailbox, and Gmail hides copies of its own mail: use another account',
    )
}

/** Null while another trial runs. The caller deletes the setting once the request has ended. */
export async function startMailTrial(
  tx: Tx,
  actor: Actor,
  probe_id: string,
  { plan, login }: Mail,
): Promise<{ requestId: string; settingId: string } | null> {
  const setting = { ...plan, id: uuidv7(tx.runtime) }
  const requestId = await askProbe(tx, probe_id, 'mail_trial', setting)
  if (requestId === null) return null
  const sealed = sealLogin(tx.secretKeys(), setting.id, login)
  await saveProbeMail(tx.sql, { ...sealed, probe_id, is_trial: true, setting })
  await audit(tx, actor, 'probe.mail_test', { id: probe_id }, auditDetail(plan))
  return { requestId, settingId: setting.id }
}

/** The same settings get a new id too, which makes the probe log in again at once. */
export async function saveMail(tx: Tx, actor: Actor, probe_id: string, { plan, login }: Mail): Promise<void> {
  const { sql } = tx
  await lockSettings(sql)
  // A trial takes long enough for these two to have changed.
  if ((await lockedProbe(sql, probe_id)).retired_at !== null)
    throw new MailscoutError('CONFLICT', 'This probe is retired')
  await requireUnusedMailbox(tx, probe_id, plan)
  const { rotated, oauth } = (await readSavedMail(tx, probe_id)).login ?? {}
  const isSameGrant = rotated !== undefined && oauth?.refresh_token === login?.oauth?.refresh_token
  const setting = { ...plan, id: uuidv7(tx.runtime) }
  const sealed = sealLogin(tx.secretKeys(), setting.id, isSameGrant ? { ...login, rotated } : login)
  await saveProbeMail(sql, { ...sealed, probe_id, is_trial: false, setting })
  if (plan.return_address !== null) await approveAddress(sql, probe_id, plan.return_address)
  await announce(sql, 'probe', { probe_id, orders: [] })
  await announce(sql, 'live', { kind: 'probe', customer_id: null, id: probe_id })
  await audit(tx, actor, 'probe.mail', { id: probe_id }, auditDetail(plan))
}

/** The operator names the address, so that the probe cannot swap it after it was shown. */
export async function acceptHostAddress(tx: Tx, actor: Actor, id: string, address: string): Promise<void> {
  const probe = await lockedProbe(tx.sql, id)
  if (probe.health?.mail?.wanted_address !== address)
    throw fieldError('address', 'is not the one that the probe waits for', 'CONFLICT')
  await requireUnusedMailbox(tx, id, { return_address: address })
  await approveAddress(tx.sql, id, address)
  await audit(tx, actor, 'probe.accept_address', probe, { return_address: address })
}

function auditDetail({ return_address, account }: MailPlan): object {
  const { ca, ...rest } = account ?? {}
  return { return_address, ...rest, ...(ca !== undefined && { has_ca: true }) }
}
