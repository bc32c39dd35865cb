/**
 * The envelope sender of replies, for relays that reject the null sender. Bounces of replies go to it, so it
 * must be one of the customer's own mailboxes, and not a test address.
 */
import { domainOf } from './headers.ts'
import { returnDomainPinned } from './token.ts'

/** The settings that determine whether an address is acceptable. */
type Settings = {
  addresses: readonly string[]
  localParts?: readonly string[]
  from: string | undefined
  returnDomains: readonly string[]
}

/** Why this address cannot be the envelope sender, to complete "SETTING: …"; undefined if it can. */
export function envelopeSenderError(
  address: string,
  { addresses, localParts = [], from, returnDomains }: Settings,
): string | undefined {
  if (addresses.length === 0 && localParts.length === 0)
    return 'requires "addresses", to tell it from the test addresses'
  const written = address.toLowerCase()
  // Mail for scout+bounces@acme.example is delivered to scout@acme.example.
  const mailboxes = [written, written.replace(/\+[^@]*/, '')]
  if (
    mailboxes.some(
      (mailbox) => addresses.includes(mailbox) || localParts.includes(mailbox.split('@')[0] ?? ''),
    )
  )
    return (
      'must not be a test address: bounces of replies go to it and would reach the responder. Use a ' +
      'mailbox that a person reads'
    )
  const own = [...addresses, ...(from === undefined ? [] : [from])]
  // Only the mail server knows the domains of a local part.
  const isOwn = localParts.length > 0 || own.some((other) => areRelated(domainOf(other), domainOf(address)))
  const example = domainOf(own[0] ?? 'scout@acme.example')
  return isOwn && !returnDomainPinned(address, returnDomains)
    ? undefined
    : `must be in your own domain, like bounces@${example}: bounces of replies go to it`
}

/** Whether the domains are equal, or one is a subdomain of the other. */
const areRelated = (one: string, other: string): boolean =>
  one === other || isBelow(one, other) || isBelow(other, one)
/** A top-level domain does not count as a parent. */
const isBelow = (one: string, other: string): boolean => other.includes('.') && one.endsWith(`.${other}`)

/**
 * Whether a message comes from the envelope sender of replies. That address sends no tests, so it stops loops
 * as well as the null sender does. Servers on the way may have wrapped the address, by BATV as in
 * `prvs=tag=bounces@acme.example` or by SRS as in `SRS0=hash=tt=acme.example=bounces@forwarder.example`.
 */
export function isEnvelopeSender(sender: string, own: string): boolean {
  const address = sender.trim().replace(/^<|>$/g, '').toLowerCase()
  const ownAddress = own.toLowerCase()
  const [mailbox, domain] = ownAddress.split('@')
  return (
    address === ownAddress || address.endsWith(`=${ownAddress}`) || address.includes(`=${domain}=${mailbox}@`)
  )
}
