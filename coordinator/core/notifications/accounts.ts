/** The accounts that all customers' messages share, and what to do when one fails. */
import type { AccountCause } from './blame.ts'

/**
 * They stand where an SMS gateway has the fingerprint of its settings. Each ntfy server has its own. `sms` is
 * for the lack of any gateway.
 */
export const accountKeys = { sms: '(sms)', email: '(email)', voice: '(voice)', ntfy: '(ntfy) ' } as const
export const publicNtfyKey = `${accountKeys.ntfy}ntfy.sh`

export type AccountChannel = keyof typeof accountKeys

const usualRemedies: Record<AccountCause, string> = {
  missing: 'Set it up under Settings',
  login: 'Correct its credentials',
  limit: 'Add credit, or raise its sending limit',
  account: 'Check its URL, and whether the provider has suspended or restricted it',
  sender: 'Use a sender that it owns and has registered',
  filter: 'Register its sender, or switch off Links in messages',
  outage: "Check the provider's status, and the connection to it",
}

const ownRemedies: { [C in AccountChannel]?: Partial<typeof usualRemedies> } = {
  sms: { missing: 'Add one under Settings > SMS gateways' },
  email: {
    limit: 'Raise its sending limit, or use an account that sends no test messages',
    account: 'Check whether the provider has blocked it, and whether it may relay',
    sender: "Send from the login's own address, verify the sender, or grant the login Send As",
  },
  voice: {
    account: 'Check at Twilio that it is active and upgraded, and has an approved profile',
    sender: 'Use a caller number that it owns or has verified',
  },
  ntfy: {
    limit: 'All customers share its daily limit: raise it, or use the access tokens of a paid plan',
  },
}

/** Without a final period. Null if the cause is not known. */
export const remedyOf = (channel: AccountChannel, cause: AccountCause | null): string | null =>
  cause && (ownRemedies[channel]?.[cause] ?? usualRemedies[cause])

/** A response outlasts its message and goes into faults, where nothing says whose address it has. */
export function withoutAddress(said: string, address: string): string {
  const digits = /^(?:tel:)?\+\d*(\d{7})$/.exec(address)?.[1]
  if (digits !== undefined) return said.replace(new RegExp(`[+]?\\d*${digits}`, 'g'), '[number]')
  const shown = URL.parse(address)?.host || address
  return said.replace(new RegExp(RegExp.escape(shown), 'gi'), '[address]')
}
