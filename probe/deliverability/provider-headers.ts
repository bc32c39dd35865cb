/**
 * Reads what the provider of an IMAP return mailbox recorded about a message. Servers prepend headers, so the
 * provider's headers end with the `Received` of the first external hop. The sender wrote the rest. Pure.
 */
import { isWithin } from '../../common/domains.ts'
import { headerValues, type Message } from '../../common/mail/message.ts'
import { type AddressPolicy, classifyAddress } from '../../common/smtp/address-policy.ts'
import { isSameOrganization } from './organization.ts'
import { type Received, readReceived } from './received.ts'

export type ProviderRecord = {
  /** The hop on which the message reached the provider. */
  entry: Received & { address: string }
  /** Empty for the null sender; null if the provider does not say. */
  envelopeFrom: string | null
  /** The values of the provider's own Authentication-Results headers (RFC 8601). */
  authenticationResults: string[]
  /** The provider is known to offer STARTTLS and to record its use. */
  recordsTls: boolean
}

const hopsMax = 15
const microsoft = ['outlook.com', 'office365.com']
const isMicrosoftEntry = ({ by }: Received) => isWithin(by ?? '', ['mail.protection.outlook.com'])
const isGoogleEntry = ({ by }: Received) => by === 'mx.google.com'

export const isLoopback = (address: string): boolean => address === '::1' || address.startsWith('127.')

/** Whether SPF, reverse DNS and blocklists can say anything about this address. */
export const isOutsideAddress = (address: string, policy: AddressPolicy): boolean =>
  !isLoopback(address) && ['public', 'allowed'].includes(classifyAddress(address, policy).kind)

/** Returns undefined if no external hop can be identified, as for mail that never left the provider. */
export function readProviderHeaders(message: Message, policy: AddressPolicy): ProviderRecord | undefined {
  let hops = 0
  for (const [index, { name, value }] of message.headers.entries()) {
    if (name !== 'received') continue
    const hop = readReceived(value)
    const kind = kindOf(hop, policy)
    hops += 1
    if (kind === 'entry' && hop.address !== null)
      return recordOf(message, index, { ...hop, address: hop.address })
    if (kind !== 'internal' || hops >= hopsMax) break
  }
  return undefined
}

/** `unclear`: the headers below this hop may have been written by the sender. */
function kindOf(hop: Received, policy: AddressPolicy): 'internal' | 'entry' | 'unclear' {
  const { address, by, protocol, text } = hop
  const isSubmitted =
    /^(?:\w*SMTPS?A|local\S*|mapi|HTTP|HTTPREST|POP3|IMAP)$/i.test(protocol ?? '') ||
    /from userid|authenticated (?:sender|bits)/i.test(text)
  if (isSubmitted) return 'unclear'
  // Microsoft's servers pass mail to each other over public addresses.
  if (isWithin(by ?? '', microsoft) && !isMicrosoftEntry(hop)) return 'internal'
  if (address === null) return hop.from === null || isLmtp(hop) || isOwn(hop) ? 'internal' : 'unclear'
  if (isLoopback(address) || isLmtp(hop)) return 'internal'
  // Mail from one of the provider's own public addresses may come from its own customers.
  if (isOwn(hop)) return classifyAddress(address, policy).kind === 'public' ? 'unclear' : 'internal'
  return isOutsideAddress(address, policy) ? 'entry' : 'unclear'
}

const isLmtp = ({ protocol }: Received): boolean => /LMTP/i.test(protocol ?? '')
const isOwn = ({ helo, reverseName, by }: Received): boolean => isSameOrganization(reverseName ?? helo, by)

function recordOf(message: Message, index: number, entry: ProviderRecord['entry']): ProviderRecord {
  const own = { headers: message.headers.slice(0, index) }
  // Gmail always writes its results directly below that hop, and so above all of the sender's headers.
  const google = isGoogleEntry(entry) ? { headers: message.headers.slice(index + 1, index + 3) } : undefined
  const googleResults = headerValues(google ?? { headers: [] }, 'authentication-results')
    .slice(0, 1)
    .filter((value) => value.startsWith('mx.google.com;'))
  // Exchange keeps a single Return-Path, its own, further down.
  const paths = headerValues(isMicrosoftEntry(entry) ? message : own, 'return-path')
  const path = isMicrosoftEntry(entry) && paths.length > 1 ? undefined : paths[0]
  return {
    entry,
    envelopeFrom: path === undefined ? null : senderIn(path),
    authenticationResults: [...headerValues(own, 'authentication-results'), ...googleResults],
    recordsTls: isGoogleEntry(entry) || isMicrosoftEntry(entry),
  }
}

/** Postfix writes the null sender as MAILER-DAEMON. An SRS address has the provider's domain instead. */
function senderIn(returnPath: string): string | null {
  const sender = returnPath.replace(/^<|>$/g, '').trim()
  if (/^(?:MAILER-DAEMON)?$/i.test(sender)) return ''
  return sender.includes('@') && !/^SRS[01][=+-]|\+SRS=/i.test(sender) ? sender : null
}
