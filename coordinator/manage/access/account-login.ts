/** The login of the operator's mail accounts, between the API's form and the stored one. Pure. */
import type { TlsChoices } from '../../../common/dialogue/tls-options.ts'
import type { AccountSecret } from '../../channels/email/account.ts'
import { isMasked, mask } from '../../channels/stored-destination.ts'
import type { Login } from '../../contract/monitors/login.ts'
import { fieldError, RequestError } from '../errors.ts'
import { secretField, showOAuth, takeOAuth } from '../monitors/oauth-login.ts'

/**
 * `path` is the prefix of field names. A stored secret goes only to the hosts that it was entered for, and
 * with the same protection. `isWeaker`: the new TLS options give less.
 */
type Reading = {
  path: string
  host: string
  stored: AccountSecret | null
  isSameHost: boolean
  isWeaker: boolean
}

const protectedLess = 'must be entered again, because the new encryption settings protect it less'

export function readAccountSecret(typed: Login, reading: Reading): AccountSecret {
  const { path, host, stored, isSameHost, isWeaker } = reading
  const error = (field: string, message: string) => fieldError(path + field, message)
  const { user, password } = typed
  const [first, second] = (['password', 'oauth', 'service_account'] as const).filter((name) => typed[name])
  if (second !== undefined) throw error(second, `cannot be combined with ${first}: give only one`)
  const held = stored?.oauth
  const taken = takeOAuth(typed, host, held)
  if (taken === undefined) {
    if (password === undefined) throw error('password', 'is required for a login')
    if (password !== mask) return { password }
    if (stored?.password === undefined) throw error('password', 'is a mask, but none is stored: enter it')
    if (!isSameHost) throw error('password', 'must be entered again, because the host has changed')
    if (isWeaker) throw error('password', protectedLess)
    return { password: stored.password }
  }
  const { grant, secrets, errors } = taken
  if (errors.length > 0) throw new RequestError(errors.map((one) => ({ ...one, field: path + one.field })))
  if (isMasked(JSON.stringify(secrets ?? {})))
    throw error(secretField(grant), 'is a mask: leave the secrets out to keep them')
  if (secrets !== undefined) return { oauth: { ...grant, ...secrets, user } }
  if (held === undefined) throw error(secretField(grant), 'is required for a login')
  if (isWeaker) throw error(secretField(grant), protectedLess)
  const isSameGrant = (['grant', 'token_url', 'client_id', 'scope'] as const).every(
    (name) => grant[name] === held[name],
  )
  if (isSameHost && isSameGrant && held.user === user) return { oauth: held }
  throw error(secretField(grant), 'must be entered again, because the host, user or client has changed')
}

/** As for a monitor, OAuth secrets are left out. The API has no CA for the account for alerts. */
export function showAccount<A extends AccountSecret & TlsChoices>(account: A) {
  const { password, oauth, ca: _, legacy_tls: __, ...rest } = account
  return { ...rest, ...(password && { password: mask }), ...(oauth && showOAuth(oauth)) }
}

export const showMailAccount = <A extends AccountSecret & { ca?: string }>(account: A) => ({
  ...showAccount(account),
  ...(account.ca !== undefined && { ca: account.ca }),
})
