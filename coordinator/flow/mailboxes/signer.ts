/** Authenticates a message from a mailbox by DKIM. SPF would need the connection, which a mailbox hides. */
import { dkimVerify } from 'mailauth/lib/dkim/verify.js'
import type { DnsClient } from '../../../common/dns/client.ts'
import { mailauthResolver } from '../../../common/dns/mailauth-resolver.ts'
import { failed } from '../../../common/dns/records.ts'
import { domainOf, isMailAddress } from '../../../common/mail/headers.ts'
import { organizationOf } from '../../core/domains/organization.ts'

export type Verified = {
  /** The From address, if its domain has signed the message. */
  signer: string | null
  /** DNS gave no answer for a key that might have verified. */
  is_undecided: boolean
}

/** For one message. */
const keysMax = 8

/** mailauth knows only the service `email`. */
const tlsService = /((?:^|;)\s*s\s*=[^;]*?)\btlsrpt\b/i

export const unsigned: Verified = { signer: null, is_undecided: false }

/**
 * The signer is the whole From address, not its domain: providers sign their users' mail with the same
 * keys as their reports. `isTlsReport` also accepts a key that is limited to those (RFC 8460 §3).
 */
export async function verifySigner(
  raw: Buffer,
  receivedMs: number,
  dns: DnsClient,
  { isTlsReport = false } = {},
): Promise<Verified> {
  let keys = 0
  const limited: DnsClient = {
    ask: async (name, type) => (++keys > keysMax ? failed('budget') : dns.ask(name, type)),
  }
  const resolve = mailauthResolver(limited)
  const resolver: typeof resolve = async (name, type) =>
    isTlsReport
      ? (await resolve(name, type)).map((record) => [[record].flat().join('').replace(tlsService, '$1email')])
      : resolve(name, type)
  const options = { resolver, curTime: new Date(receivedMs) }
  const verified = await dkimVerify(raw, options).catch(() => null)
  const [from, second] = verified?.headerFrom ?? []
  if (verified?.fromFields !== 1 || !isMailAddress(from) || second !== undefined) return unsigned
  const outcomes = verified.results
    .filter(
      ({ signingDomain = '' }) =>
        organizationOf(signingDomain.toLowerCase()) === organizationOf(domainOf(from)),
    )
    // With l=, anybody can append another report to a signed message.
    .filter(({ status }) => !status.underSized)
    .map(({ status }) => status.result)
  if (outcomes.includes('pass')) return { signer: from.toLowerCase(), is_undecided: false }
  return { signer: null, is_undecided: outcomes.includes('temperror') }
}
