/** Encrypts the login of a probe's mail account. */
import type { AccountSecret } from '../channels/email/account.ts'
import type { SealedLogin } from '../store/fleet/probe-mail.ts'
import type { SecretKeys } from './keys/secret-keys.ts'

/** `rotated`: the refresh token with which the provider has replaced the one that was entered. */
export type MailLogin = AccountSecret & { rotated?: string }

/** Stands in for the customer id, which binds a ciphertext to its owner and name. */
const customer_id = 'probe_mail'

export function sealLogin(keys: SecretKeys, id: string, login: MailLogin | null): SealedLogin {
  if (login === null) return { id, key_id: null, box: null }
  const { key_id, box } = keys.encrypt({ customer_id, id }, JSON.stringify(login))
  return { id, key_id, box }
}

/** Null also if its key is missing, which the readiness list reports. */
export function openLogin(keys: SecretKeys, { id, key_id, box }: SealedLogin): MailLogin | null {
  if (key_id === null || box === null || !keys.ids.includes(key_id)) return null
  return JSON.parse(keys.decrypt({ customer_id, id, key_id, box }))
}
