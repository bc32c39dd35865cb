/** A coordinator's request to discover the services of a domain, and the probe's report. */
import { type Static, Type } from 'typebox'
import { caCharsMax, responseCharsMax } from '../limits.ts'
import { DurationMs, HostName, literals, Port, strict, TimeMs, Uuid } from './schema.ts'

/** From the request to the report. The slowest discovery takes about half of this. */
export const discoveryMsMax = 45_000
/** The most items in each list of a report. Discovery tries fewer servers than this. */
export const discoveredMax = 40

/** `subject`: a domain or a mail address, with the domain in its ASCII form. */
export const DiscoveryRequest = strict({ id: Uuid, subject: Type.String({ minLength: 1, maxLength: 254 }) })
export type DiscoveryRequest = Static<typeof DiscoveryRequest>

const Sentence = Type.String({ maxLength: responseCharsMax })
export const discoverySources = ['mx', 'implicit_mx', 'srv', 'autoconfig', 'provider', 'guess'] as const

const UntrustedCertificate = strict({
  subject: Sentence,
  issuer: Sentence,
  valid_until: TimeMs,
  sha256: Type.String({ maxLength: 95 }),
  names_host: Type.Boolean(),
  /** Only if the server passes the check with this as its `ca`. */
  pem: Type.Optional(Type.String({ maxLength: caCharsMax })),
})
export type UntrustedCertificate = Static<typeof UntrustedCertificate>

const DiscoveredService = strict({
  role: literals('mx', 'submission', 'imap', 'pop3'),
  host: HostName,
  port: Port,
  tls: literals('implicit', 'starttls', 'opportunistic', 'none'),
  sources: Type.Array(literals(...discoverySources), { maxItems: discoverySources.length }),
  /** `private`: blocked by the probe's address policy. `untrusted`: only the certificate was rejected. */
  state: literals('ok', 'untrusted', 'timeout', 'refused', 'private', 'failed'),
  ms: DurationMs,
  reason: Type.Optional(Sentence),
  /** Of a server that passed the check. */
  greeting: Type.Optional(Sentence),
  /** Of an `untrusted` server. */
  certificate: Type.Optional(UntrustedCertificate),
})
export type DiscoveredService = Static<typeof DiscoveredService>

export const DiscoveryResult = strict({
  id: Uuid,
  /** Why the probe did not run the discovery. */
  refusal: Type.Optional(Sentence),
  provider: Type.Optional(Type.String({ maxLength: 100 })),
  mx_problem: Type.Optional(Sentence),
  services: Type.Array(DiscoveredService, { maxItems: discoveredMax }),
  /** Addresses that the probe's address policy blocked, and that an operator could allow. */
  private_addresses: Type.Array(Type.String({ maxLength: 64 }), { maxItems: discoveredMax }),
  notes: Type.Array(Sentence, { maxItems: discoveredMax }),
})
export type DiscoveryResult = Static<typeof DiscoveryResult>
