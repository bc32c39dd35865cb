/** Deliverability checks on the probe link. */

import { type Static, Type } from 'typebox'
import { checkNames, checkStatuses, recordKinds } from '../deliverability/checks.ts'
import { patternCharsMax } from '../deliverability/code-patterns.ts'
import { domainCheckLimits as limits } from '../deliverability/limits.ts'
import { Hops } from './hops.ts'
import { HostName, literals, nullable, strict, TimeMs, Uuid } from './schema.ts'

const Text = (maxLength: number) => Type.String({ maxLength })
const Address = Type.String({ minLength: 2, maxLength: 45, pattern: '^[0-9a-f.:]+$' })

export const CheckResult = strict({
  check: literals(...checkNames),
  /** Distinguishes the results of one check: see `checkNames`. */
  subject: Text(320),
  status: literals(...checkStatuses),
  /** A key of `problems`. Not an enumeration, so that a newer probe may know more of them. */
  code: Type.Optional(Text(40)),
  /** What was observed, in whole sentences. */
  detail: Text(limits.detailChars),
})
export type CheckResult = Static<typeof CheckResult>

/** As published, but sorted and without TTLs. No values: there is no such record. */
export const DomainRecord = strict({
  kind: literals(...recordKinds),
  /** The DNS name, or the URL of an MTA-STS policy. */
  name: Text(320),
  values: Type.Array(Text(limits.valueChars), { maxItems: limits.values }),
})
export type DomainRecord = Static<typeof DomainRecord>

export const DkimSelector = strict({ domain: HostName, selector: HostName })
export type DkimSelector = Static<typeof DkimSelector>

/** `shared`: the address belongs to a large provider, which sends other people's mail from it too. */
export const SendingAddress = strict({ address: Address, shared: Type.Boolean() })
export type SendingAddress = Static<typeof SendingAddress>

/** `zone` may contain an access key, so only `name` is ever shown or logged. */
export const Blocklist = strict({
  name: Text(100),
  zone: HostName,
  /** With `standard`, a table may be known by `name` (common/deliverability/blocklist-codes.ts). */
  codes: literals('spamhaus', 'standard'),
  /** The operator's patterns for a listing. */
  listing: Type.Optional(Text(patternCharsMax)),
})
export type Blocklist = Static<typeof Blocklist>

/**
 * With a `customer_id`, the probe checks the domain, and also authenticates the next reply to each of that
 * customer's monitors in it. Without one, the addresses belong to a probe, and only the blocklists are
 * queried.
 */
export const DomainCheckRequest = strict({
  domain_id: Uuid,
  customer_id: nullable(Uuid),
  domain: HostName,
  selectors: Type.Array(DkimSelector, { maxItems: limits.selectors }),
  addresses: Type.Array(SendingAddress, { maxItems: limits.addresses }),
  blocklists: Type.Array(Blocklist, { maxItems: limits.blocklists }),
})
export type DomainCheckRequest = Static<typeof DomainCheckRequest>

const CheckResults = Type.Array(CheckResult, { maxItems: limits.results })

export const DomainCheckResults = strict({
  domain_id: Uuid,
  results: CheckResults,
  /** Only those that DNS gave a definite answer for. */
  records: Type.Array(DomainRecord, { maxItems: limits.records }),
})
export type DomainCheckResults = Static<typeof DomainCheckResults>

export const MessageSample = strict({
  monitor_id: Uuid,
  test_id: Uuid,
  /** The domain of the monitor's address when the test started, in lower case. */
  domain: HostName,
  /** By the probe's clock. */
  received_at: TimeMs,
  /** `headers`: the connection is known only from headers added by the return mailbox's provider. */
  source: literals('connection', 'headers'),
  /** Null where the provider's headers do not say. */
  sender: nullable(SendingAddress),
  reverse_name: nullable(Text(255)),
  helo: nullable(Text(255)),
  /** Empty for the null sender. */
  envelope_from: nullable(Text(320)),
  header_from: nullable(Text(320)),
  selectors: Type.Array(DkimSelector, { maxItems: limits.selectors }),
  results: CheckResults,
  hops: Hops,
})
export type MessageSample = Static<typeof MessageSample>
