/** Authenticates one returned message, as a receiver elsewhere would. */
import { messageChecks } from '../../../common/deliverability/checks.ts'
import { createDnsClient, type DnsClient } from '../../../common/dns/client.ts'
import { mailauthResolver } from '../../../common/dns/mailauth-resolver.ts'
import { domainOf, plainText } from '../../../common/mail/headers.ts'
import { readMessage } from '../../../common/mail/message.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { AddressPolicy } from '../../../common/smtp/address-policy.ts'
import type { MessageSample, SendingAddress } from '../../../common/wire/deliverability.ts'
import { hopsOf } from '../hops.ts'
import { isSameOrganization } from '../organization.ts'
import { selectorsOf } from '../selectors.ts'
import type { Reply } from '../tasks.ts'
import { checkDkim } from './dkim.ts'
import { checkDmarc } from './dmarc.ts'
import { type Client, originOfConnection, originOfHeaders } from './origin.ts'
import { resultOf, unknown, type Verdict } from './result.ts'
import { checkReverseDns, type ReverseOutcome } from './reverse-dns.ts'
import { isSharedSender } from './shared-senders.ts'
import { checkSpf } from './spf.ts'

export type AuthenticateOptions = {
  runtime: Runtime
  dnsServers: readonly string[]
  policy: AddressPolicy
  returnAddress: string
}

/** RFC 7208 §4.6.4 asks for at least 20 s. What is unanswered by then counts as a DNS failure. */
export const authenticationMsMax = 25_000
/** SPF alone may need 111: ten `mx` terms with ten hosts each. */
const lookupsMax = 160

export async function authenticate(reply: Reply, options: AuthenticateOptions): Promise<MessageSample> {
  const { runtime, dnsServers: servers } = options
  const deadline = new AbortController()
  const cancel = runtime.setTimer(authenticationMsMax, () => deadline.abort())
  const dns = createDnsClient({ runtime, servers, lookupsMax, signal: deadline.signal })
  return await sampleOf(reply, options, dns).finally(cancel)
}

export async function sampleOf(
  { mail, ...about }: Reply,
  { policy, returnAddress }: Pick<AuthenticateOptions, 'policy' | 'returnAddress'>,
  dns: DnsClient,
): Promise<MessageSample> {
  const resolver = mailauthResolver(dns)
  const message = readMessage(mail.raw)
  const origin =
    mail.connection === undefined
      ? await originOfHeaders(message, { returnAddress, policy, dns })
      : originOfConnection(mail.connection, mail.envelope?.from ?? '', policy)
  const { client } = origin
  const [spf, dkim, reverse] = await Promise.all([
    checkSpf(origin, resolver),
    checkDkim(mail, origin, resolver),
    typeof client === 'string'
      ? { verdict: unknown(client), name: null }
      : checkReverseDns(client.address, dns),
  ])
  const from = dkim.from[0] ?? null
  const notOfDomain = origin.isInternal ? reverse.verdict : fromElsewhere(from, about.domain)
  const verdicts: Record<(typeof messageChecks)[number], Verdict> = {
    message_spf: notOfDomain ?? spf.verdict,
    message_dkim: notOfDomain ?? dkim.verdict,
    message_dmarc: notOfDomain ?? (await checkDmarc({ spf, dkim, origin }, resolver)),
    reverse_dns: reverse.verdict,
    tls: typeof client === 'string' ? unknown(client) : client.tls,
  }
  return {
    ...about,
    received_at: Math.floor(mail.receivedAtWallMs),
    source: mail.connection === undefined ? 'headers' : 'connection',
    sender: typeof client === 'string' ? null : senderOf(client, reverse),
    reverse_name: bounded(reverse.name, 255),
    helo: bounded(origin.helo, 255),
    envelope_from: bounded(origin.envelopeFrom, 320),
    header_from: bounded(from, 320),
    selectors: selectorsOf(message),
    results: messageChecks.map((check) => resultOf(check, verdicts[check])),
    hops: hopsOf(mail),
  }
}

/** A responder may be configured with another From, and a mailbox test sends as its login user. */
function fromElsewhere(from: string | null, domain: string): Verdict | undefined {
  if (from === null || isSameOrganization(domainOf(from), domain)) return undefined
  return unknown(`The message is from ${from}, so it does not show how mail from ${domain} is authenticated.`)
}

/** Falls back to the HELO name if DNS fails, so that a provider's listing is not blamed on the customer. */
function senderOf({ address, helo }: Client, { verdict, name }: ReverseOutcome): SendingAddress {
  const known = verdict.status === 'good' ? name : verdict.status === 'unknown' ? (name ?? helo) : null
  return { address, shared: isSharedSender(known) }
}

const bounded = (text: string | null, charsMax: number): string | null =>
  text === null ? null : plainText(text, charsMax)
