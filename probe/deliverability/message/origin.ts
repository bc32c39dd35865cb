/** Where a message came from, according to our own SMTP session or the return mailbox provider's headers. */
import type { DnsClient } from '../../../common/dns/client.ts'
import { domainOf } from '../../../common/mail/headers.ts'
import type { Message } from '../../../common/mail/message.ts'
import type { AddressPolicy } from '../../../common/smtp/address-policy.ts'
import type { InboundConnection } from '../../inbox/inbox.ts'
import { isSameOrganization } from '../organization.ts'
import { isOutsideAddress, type ProviderRecord, readProviderHeaders } from '../provider-headers.ts'
import { absent, good, unknown, type Verdict } from './result.ts'

export type Client = { address: string; helo: string | null; tls: Verdict }

export type Origin = {
  /** The server that sent the message, or a sentence that says why it is not known. */
  client: Client | string
  helo: string | null
  /** Empty for the null sender; null if it is not known. */
  envelopeFrom: string | null
  /** With a return mailbox: the Authentication-Results of its provider, which may have altered it. */
  providerResults?: readonly string[]
  /** The message may not have taken the route of external mail, so no conclusions are drawn from it. */
  isInternal?: true
}

export function originOfConnection(
  { address, helo, tls, offeredTls }: InboundConnection,
  envelopeFrom: string,
  policy: AddressPolicy,
): Origin {
  const withoutTls = offeredTls
    ? absent('tls_missing', `${address} sent the message without TLS, although STARTTLS was offered.`)
    : unknown(`${address} sent the message without TLS, but this probe did not offer it STARTTLS.`)
  const client = isOutsideAddress(address, policy)
    ? { address, helo, tls: tls === null ? withoutTls : good(`${address} sent the message over ${tls}.`) }
    : `The message reached the probe from the private address ${address}, so the address that other ` +
      'receivers see is not known.'
  return { client, helo, envelopeFrom }
}

export async function originOfHeaders(
  message: Message,
  { returnAddress, policy, dns }: { returnAddress: string; policy: AddressPolicy; dns: DnsClient },
): Promise<Origin> {
  const record = readProviderHeaders(message, policy)
  if (record === undefined) {
    const client =
      "The headers of the return mailbox's provider show no server from outside. The message may never " +
      'have left that provider.'
    return { client, helo: null, envelopeFrom: null, isInternal: true }
  }
  const { entry, envelopeFrom, authenticationResults: providerResults } = record
  const { address, helo, reverseName } = entry
  const returnDomain = domainOf(returnAddress)
  const mx = await dns.ask(returnDomain, 'MX')
  if (mx.status === 'failed') {
    const client = `The MX look-up of ${returnDomain} failed, so ${address} may be a server of that domain.`
    return { client, helo, envelopeFrom, providerResults }
  }
  // A filter or a forwarder in front of the mailbox looks like a sender to the mailbox's provider.
  if (mx.records.some(({ exchange }) => isSameOrganization(exchange, reverseName ?? helo))) {
    const client =
      `The return mailbox got the message from ${reverseName ?? helo} (${address}), which belongs to the ` +
      `provider that receives mail for ${returnDomain}. How it reached that provider is not known.`
    return { client, helo: null, envelopeFrom: null, isInternal: true }
  }
  return { client: { address, helo, tls: recordedTls(record) }, helo, envelopeFrom, providerResults }
}

function recordedTls({ entry: { address, by, protocol, text }, recordsTls }: ProviderRecord): Verdict {
  // The protocol names of RFC 3848, or a remark in one of many formats.
  if (/SMTPS$/i.test(protocol ?? '') || /[(= ]TLS ?v?1/i.test(text))
    return good(`${address} sent the message to ${by} over TLS.`)
  return recordsTls
    ? absent('tls_missing', `${address} sent the message to ${by} without TLS.`)
    : unknown(`${by} recorded no TLS for the message from ${address}, but may not offer or record it.`)
}
