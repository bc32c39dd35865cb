/** Decides which servers to try for a domain, from what the domain publishes. Pure. */
import type { SrvRecord } from 'node:dns'
import type { Provider } from '../../common/mail-providers.ts'
import { isHostName, mailHostsMax, smtpPort } from '../../common/smtp/mx.ts'
import { type ClientRole, type ClientService, clientServices, type Endpoint, isPort } from './endpoints.ts'

/** `implicit_mx`: the domain has no MX record, so mail goes to its own address (RFC 5321 §5.1). */
export type Source = 'mx' | 'implicit_mx' | 'srv' | 'autoconfig' | 'provider' | 'guess'
export type Candidate = Endpoint & { sources: Source[] }

export type Published = {
  domain: string
  /** Preferred host first. Empty: no MX record. Undefined: the domain accepts no mail, or DNS failed. */
  mx: readonly string[] | undefined
  srv: readonly { service: ClientService; records: readonly SrvRecord[] }[]
  autoconfig: readonly Endpoint[]
  provider: Provider | undefined
}

/** A domain's owner chooses the hosts, and must not be able to turn a probe into a port scanner. */
const perRoleMax = 4

const usualNames: Record<ClientRole, readonly string[]> = {
  submission: ['smtp', 'mail'],
  imap: ['imap', 'mail'],
  pop3: ['pop', 'pop3', 'mail'],
}

export function candidatesOf(published: Published): Candidate[] {
  const named = merged([
    ...from('srv', srvEndpoints(published)),
    ...from('autoconfig', published.autoconfig),
    ...from('provider', published.provider?.endpoints ?? []),
  ])
  const clients = (['submission', 'imap', 'pop3'] as const).flatMap((role) => {
    const ofRole = named.filter((candidate) => candidate.role === role)
    return ofRole.length > 0 ? ofRole.slice(0, perRoleMax) : from('guess', guesses(role, published))
  })
  return [...mxCandidates(published), ...clients]
}

const from = (source: Source, endpoints: readonly Endpoint[]): Candidate[] =>
  endpoints.map((endpoint) => ({ ...endpoint, sources: [source] }))

function mxCandidates({ domain, mx }: Published): Candidate[] {
  const at = (host: string): Endpoint => ({ role: 'mx', host, port: smtpPort, tls: 'starttls' })
  if (mx?.length === 0) return from('implicit_mx', [at(domain)])
  return from('mx', [...new Set(mx)].slice(0, mailHostsMax).map(at))
}

const srvEndpoints = ({ srv }: Published): Endpoint[] =>
  srv.flatMap(({ service: { role, tls }, records }) =>
    records
      .toSorted((a, b) => a.priority - b.priority || b.weight - a.weight)
      .map(({ name, port }) => ({ role, tls, port, host: name.toLowerCase().replace(/\.$/, '') }))
      .filter(({ host, port }) => isHostName(host) && isPort(port)),
  )

function guesses(role: ClientRole, { domain, mx, srv, provider }: Published): Endpoint[] {
  if (provider?.endpoints !== undefined) return []
  const ownMx = mx === undefined || provider !== undefined ? [] : [mx[0] ?? domain]
  const hosts = new Set([...usualNames[role].map((name) => `${name}.${domain}`), ...ownMx])
  // The target "." says that the service is not offered (RFC 6186 §3.4).
  const isDeclined = (service: ClientService) =>
    srv.some((found) => found.service === service && found.records.some(({ name }) => /^\.?$/.test(name)))
  return clientServices
    .filter((service) => service.role === role && !isDeclined(service))
    .flatMap(({ port, tls }) => [...hosts].map((host) => ({ role, host, port, tls })))
}

/** One candidate per server and TLS mode, with all the sources that named it. */
function merged(candidates: readonly Candidate[]): Candidate[] {
  const groups = Map.groupBy(candidates, ({ role, host, port, tls }) => `${role} ${host} ${port} ${tls}`)
  return [...groups.values()].flatMap((same) =>
    same
      .slice(0, 1)
      .map((first) => ({ ...first, sources: [...new Set(same.flatMap((one) => one.sources))] })),
  )
}
