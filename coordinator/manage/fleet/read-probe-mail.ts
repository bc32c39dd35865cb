/** A probe's mail settings, between the API's form and the stored one. Pure. */
import { protectsLess } from '../../../common/dialogue/tls-policy.ts'
import { isReturnAddress } from '../../../common/wire/abilities.ts'
import { mask } from '../../channels/stored-destination.ts'
import type { ProbeMailSetting } from '../../contract/fleet/probe-mail.ts'
import type { MailPlan } from '../../core/fleet/mail-change.ts'
import { type MailAccount, mailPlanOf } from '../../settings/mail-account.ts'
import type { MailLogin } from '../../settings/probe-mail.ts'
import { readAccountSecret, showAccount } from '../access/account-login.ts'
import { fieldError } from '../errors.ts'
import { completeImap, completeSmtp, readAccountCa } from '../settings/mail-account.ts'

export type Mail = { plan: MailPlan; login: MailLogin | null }
type Account = NonNullable<MailPlan['account']>

export const noMail: Mail = { plan: { return_address: null }, login: null }

const roles = ['smtp', 'imap'] as const
const loginFields = ['user', 'password', 'oauth', 'service_account', 'ca'] as const

/** Fills in the defaults. It needs no secret. */
export function readMailPlan(typed: ProbeMailSetting): MailPlan {
  const refuse = (fields: readonly (keyof ProbeMailSetting)[], why: string) => {
    const given = fields.find((name) => typed[name] !== undefined)
    if (given !== undefined) throw fieldError(given, `is not used ${why}: leave it out`)
  }
  const { method, address, smtp, imap, ca, per_hour } = typed
  if (method === 'none') {
    refuse(['address', 'smtp', 'imap', 'per_hour', ...loginFields], 'for service checks')
    return noMail.plan
  }
  if (address === undefined) throw fieldError('address', 'is required')
  if (!isReturnAddress(address)) throw fieldError('address', 'must be able to receive mail')
  if (method === 'inbox') refuse(['imap'], 'with an own inbox')
  else if (imap === undefined) throw fieldError('imap.host', 'is required for a mail account')
  if (smtp === undefined) refuse(['per_hour', ...(imap ? [] : loginFields)], 'without an SMTP server')
  if (smtp === undefined && imap === undefined) return { return_address: address }
  const account: Account = {
    user: typed.user ?? address,
    uses_oauth: Boolean(typed.oauth ?? typed.service_account),
    ...(imap && { imap: completeImap(imap) }),
    ...(smtp && { smtp: completeSmtp(smtp) }),
    ...(ca !== undefined && { ca: readAccountCa(ca) }),
    ...(per_hour !== undefined && { per_hour }),
  }
  return { return_address: address, account }
}

/** Adds the login, which may be the stored one. */
export function readMail(typed: ProbeMailSetting, stored: Mail): Mail {
  const plan = readMailPlan(typed)
  const { account } = plan
  if (account === undefined) return { plan, login: null }
  const isSameHost = hasSameServers(account, stored.plan.account)
  if (typed.password === mask && stored.login?.password !== undefined && !isSameHost)
    throw fieldError('password', 'must be entered again, because a server, port or CA has changed')
  const host = (account.smtp ?? account.imap)?.host ?? ''
  const isWeaker = roles.some((role) => protectsLess(account[role] ?? {}, stored.plan.account?.[role]))
  const reading = { path: '', host, stored: stored.login, isSameHost, isWeaker }
  return { plan, login: readAccountSecret({ ...typed, user: account.user }, reading) }
}

/** On another port, or with another CA, the same name can be another server. */
const hasSameServers = (account: Account, stored: Account | undefined): boolean =>
  account.ca === stored?.ca &&
  roles.every((role) => {
    const [server, before] = [account[role], stored?.[role]]
    return server === undefined || (server.host === before?.host && server.port === before.port)
  })

export function showMail({ plan: { return_address: address, account }, login }: Mail): ProbeMailSetting {
  if (address === null) return { method: 'none' }
  if (account === undefined) return { method: 'inbox', address }
  const { uses_oauth: _, ...servers } = account
  const { rotated: __, ...secret } = login ?? {}
  return { method: account.imap ? 'account' : 'inbox', address, ...servers, ...showAccount(secret) }
}

export function fromBuiltInAccount(stored: MailAccount | null): Mail {
  if (stored === null) return noMail
  const { password, oauth } = stored
  return { plan: mailPlanOf(stored), login: { ...(password && { password }), ...(oauth && { oauth }) } }
}

export function toBuiltInAccount({
  plan: { return_address: address, account },
  login,
}: Mail): MailAccount | null {
  if (address === null) return null
  if (account?.imap === undefined)
    throw fieldError('method', 'cannot be "inbox" for the built-in probe: set MAILSCOUT_INBOX for that')
  const { user, smtp, imap, ca, per_hour } = account
  if (smtp === undefined) throw fieldError('smtp.host', 'is required for the built-in probe')
  if (per_hour !== undefined)
    throw fieldError('per_hour', 'is set by MAILSCOUT_RELAY_PER_HOUR for the built-in probe')
  return { address, user, ...login, smtp, imap, ...(ca !== undefined && { ca }) }
}
