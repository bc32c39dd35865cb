/** Finds a domain's mail servers, in the order in which a sender should try them (RFC 5321 §5.1). */
import type { SrvRecord } from 'node:dns'
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { domainToASCII } from 'node:url'
import { createDnsAsker } from '../dns/resolver.ts'
import { errorMessage, isMailscoutError, MailscoutError } from '../errors.ts'
import type { Runtime } from '../runtime.ts'

export const smtpPort = 25

export type AddressFamily = 4 | 6
export type MailAddress = { address: string; family: AddressFamily }
export type MailHost = {
  host: string
  priority: number
  addresses: MailAddress[]
  /** A host that is preferred to all that were found, but has no address. */
  unresolved?: string
}

/** The subset of a `node:dns/promises` resolver that we need, so that tests can supply their own. */
export type MailResolver = {
  resolveMx(domain: string): Promise<{ exchange: string; priority: number }[]>
  resolve4(host: string): Promise<string[]>
  resolve6(host: string): Promise<string[]>
  /**
   * Resolves a name as other programs on this machine do, hosts file included. Only for a host that was named
   * directly and is not in DNS.
   */
  lookup?(host: string): Promise<string[]>
}

export type SrvResolver = { resolveSrv(name: string): Promise<SrvRecord[]> }

/** RFC 5321 §5.1 asks for at least two addresses. More than these only use up the deadline. */
export const mailHostsMax = 10
export const mailAddressesMax = 20

/** The parameters are those of `createDnsAsker`. */
export function createResolver(
  servers: readonly string[] = [],
  timeoutMs?: number,
): MailResolver & SrvResolver {
  const asking = createDnsAsker(servers, timeoutMs)
  return {
    resolveMx: (domain) => asking((asked) => asked.resolveMx(domain)),
    resolveSrv: (name) => asking((asked) => asked.resolveSrv(name)),
    resolve4: (host) => asking((asked) => asked.resolve4(host)),
    resolve6: (host) => asking((asked) => asked.resolve6(host)),
    ...(servers.length === 0 && { lookup: askSystem }),
  }
}

const askSystem = async (host: string) => (await lookup(host, { all: true })).map(({ address }) => address)

/**
 * For the servers of the operator's own mail accounts. They may be named in the hosts file, and alerts must
 * also leave while `servers` are down, so the system is asked whenever those give no address.
 */
export function createAccountResolver(servers: readonly string[] = []): MailResolver {
  const resolver = createResolver(servers)
  if (servers.length === 0) return resolver
  return {
    ...resolver,
    resolve4: (host) => resolver.resolve4(host).catch(() => []),
    resolve6: (host) => resolver.resolve6(host).catch(() => []),
    lookup: askSystem,
  }
}

/**
 * The mail hosts of `domain`, best first, each with its addresses. Never empty.
 * @param needsMx The domain's own address does not count as a mail host.
 * @throws MailscoutError MAIL_NOT_ACCEPTED (null MX), MAIL_HOST_NOT_FOUND (permanent) or DNS_UNAVAILABLE
 * (temporary).
 */
export async function resolveMailHosts(
  domain: string,
  resolver: MailResolver,
  random: Pick<Runtime, 'randomBytes'>,
  { needsMx = false } = {},
): Promise<MailHost[]> {
  const literal = addressInLiteral(domain)
  if (literal !== undefined) return [{ host: literal, priority: 0, addresses: [withFamily(literal)] }]
  const name = checkDomain(domain)
  const exchanges = await mailExchanges(name, resolver)
  if (needsMx && exchanges.length === 0)
    throw new MailscoutError('MAIL_HOST_NOT_FOUND', `${name} has no MX record.`, { field: 'domain' })
  // Without an MX, the domain's own address receives its mail (RFC 5321 §5.1, "implicit MX").
  const chosen =
    exchanges.length === 0
      ? [{ exchange: name, priority: 0 }]
      : inOrder(exchanges, random).slice(0, mailHostsMax)
  const answers = await Promise.allSettled(chosen.map(({ exchange }) => addressesOf(exchange, resolver)))
  const found = withinBounds(
    chosen.map(({ exchange, priority }, at) => ({
      host: exchange,
      priority,
      addresses: foundIn(answers[at]),
    })),
  )
  const [best] = found
  const [preferred] = chosen
  if (best && preferred && preferred.priority < best.priority)
    return found.map((host) => ({ ...host, unresolved: preferred.exchange }))
  if (found.length > 0) return found
  // The failure is permanent only if none of the names exists. A host whose lookup failed may still accept
  // the message.
  const errors = errorsIn(answers)
  throw (
    errors.find((error) => isMailscoutError(error, 'DNS_UNAVAILABLE')) ??
    new MailscoutError('MAIL_HOST_NOT_FOUND', `No mail server of ${name} has an address.`, {
      field: 'domain',
      cause: errors[0],
    })
  )
}

/**
 * Resolves a host name or IP address directly, without an MX lookup.
 * @param family Only addresses of this family, as if the host had no others.
 * @throws MailscoutError MAIL_HOST_NOT_FOUND or DNS_UNAVAILABLE.
 */
export async function resolveHost(
  host: string,
  resolver: MailResolver,
  family?: AddressFamily,
): Promise<MailHost> {
  const literal = isIP(host) === 0 ? addressInLiteral(host) : host
  if (literal !== undefined)
    return { host: literal, priority: 0, addresses: ofFamily([withFamily(literal)], family, host) }
  const name = checkDomain(host)
  const asked = family === undefined ? resolver : restricted(resolver, family)
  const found = await addressesOf(name, asked).catch((error: unknown) => lookUp(name, asked, error))
  return { host, priority: 0, addresses: ofFamily(found, family, name).slice(0, mailAddressesMax) }
}

/** Skips lookups for the other family, so that an error there cannot hide this family's result. */
const restricted = (resolver: MailResolver, family: AddressFamily): MailResolver => ({
  ...resolver,
  ...(family === 4 ? { resolve6: async () => [] } : { resolve4: async () => [] }),
})

/** The hosts file, literals and `localhost` give addresses of both families, whichever was asked for. */
function ofFamily(addresses: MailAddress[], family: AddressFamily | undefined, name: string): MailAddress[] {
  const wanted = addresses.filter((address) => family === undefined || address.family === family)
  if (wanted.length > 0) return wanted
  throw new MailscoutError('MAIL_HOST_NOT_FOUND', `${name} has no IPv${family} address.`, { field: 'domain' })
}

/**
 * Falls back to the hosts file if DNS does not know the name, or if there is no DNS server. There is no
 * fallback after a timeout: the system runs few lookups at once, so one customer's dead zone would delay
 * everybody's tests.
 */
async function lookUp(name: string, resolver: MailResolver, error: unknown): Promise<MailAddress[]> {
  const noDns = error instanceof Error && codeOf(error.cause) === 'ECONNREFUSED'
  if (resolver.lookup === undefined || !(noDns || isMailscoutError(error, 'MAIL_HOST_NOT_FOUND'))) throw error
  const found = await resolver.lookup(name).catch(() => [])
  if (found.length === 0) throw error
  return found.filter((address) => isIP(address) !== 0).map(withFamily)
}

/** `[192.0.2.1]` or `[IPv6:2001:db8::1]` (RFC 5321 §4.1.3). */
export function addressInLiteral(domain: string): string | undefined {
  const inside = /^\[(?:IPv6:)?([0-9a-fA-F:.]+)\]$/i.exec(domain)?.[1]
  return inside !== undefined && isIP(inside) !== 0 ? inside : undefined
}

function checkDomain(domain: string): string {
  // domainToASCII follows the URL parser, which silently drops line ends and tabs.
  const name = /[\s\p{Cc}]/u.test(domain) ? '' : domainToASCII(domain.replace(/\.$/, ''))
  if (isHostName(name)) return name
  throw new MailscoutError(
    'ADDRESS_INVALID',
    `${JSON.stringify(domain.slice(0, 253))} is not a domain name.`,
    {
      field: 'domain',
    },
  )
}

/** DNS allows any byte in a name. Names that reach TLS and logs are restricted to safe characters. */
export const isHostName = (name: string): boolean =>
  name.length <= 253 && /^[a-z0-9_-]{1,63}(?:\.[a-z0-9_-]{1,63})*$/.test(name)

/** The MX records as published, whether or not their hosts exist. Throws as `resolveMailHosts` does. */
export async function mailExchanges(
  domain: string,
  resolver: MailResolver,
): Promise<{ exchange: string; priority: number }[]> {
  const records = await resolver.resolveMx(domain).catch((error: unknown) => {
    if (codeOf(error) === 'ENODATA') return []
    throw dnsError(domain, 'MX', error)
  })
  const isNull = (exchange: string) => exchange === '' || exchange === '.'
  const named = records.filter(({ exchange }) => !isNull(exchange))
  if (records.length > 0 && named.length === 0) {
    throw new MailscoutError('MAIL_NOT_ACCEPTED', `${domain} does not accept mail (null MX, RFC 7505).`, {
      field: 'domain',
    })
  }
  const tidied = named.map(({ exchange, priority }) => ({
    exchange: exchange.replace(/\.$/, '').toLowerCase(),
    priority,
  }))
  const valid = tidied.filter(({ exchange }) => isHostName(exchange))
  if (named.length > 0 && valid.length === 0) {
    throw new MailscoutError('MAIL_HOST_NOT_FOUND', `The MX records of ${domain} contain no host name.`, {
      field: 'domain',
    })
  }
  return valid
}

/** Sorts by priority. Equal priorities are shuffled, which is how a domain's owner spreads the load. */
function inOrder<T extends { priority: number }>(
  records: readonly T[],
  random: Pick<Runtime, 'randomBytes'>,
): T[] {
  const draws = records.map((record) => ({ record, draw: Buffer.from(random.randomBytes(4)).readUInt32BE() }))
  return draws
    .sort((a, b) => a.record.priority - b.record.priority || a.draw - b.draw)
    .map(({ record }) => record)
}

async function addressesOf(host: string, resolver: MailResolver): Promise<MailAddress[]> {
  // RFC 6761 §6.3
  if (host === 'localhost' || host.endsWith('.localhost')) return ['127.0.0.1', '::1'].map(withFamily)
  const answers = await Promise.allSettled([resolver.resolve4(host), resolver.resolve6(host)])
  // Addresses of one family are used even if the lookup for the other failed.
  const addresses = answers.flatMap(foundIn).filter((address) => isIP(address) !== 0)
  if (addresses.length > 0) return addresses.map(withFamily)
  const errors = errorsIn(answers).map((reason) => dnsError(host, 'address', reason))
  throw errors.find((error) => error.temporary) ?? errors[0] ?? dnsError(host, 'address', undefined)
}

const withFamily = (address: string): MailAddress => ({ address, family: isIP(address) === 6 ? 6 : 4 })

/** The hosts that have addresses, up to the limit on the total number of addresses. */
function withinBounds(hosts: readonly MailHost[]): MailHost[] {
  let left = mailAddressesMax
  return hosts.flatMap((host) => {
    const addresses = host.addresses.slice(0, left)
    left -= addresses.length
    return addresses.length === 0 ? [] : [{ ...host, addresses }]
  })
}

const codeOf = (error: unknown): unknown =>
  error instanceof Error && 'code' in error ? error.code : undefined

/** Only a definite negative answer is permanent. Any other error may clear up within a minute. */
function dnsError(name: string, what: string, error: unknown): MailscoutError {
  const code = codeOf(error)
  if (error === undefined || code === 'ENOTFOUND' || code === 'ENODATA') {
    const reason = code === 'ENOTFOUND' && what === 'MX' ? 'does not exist' : 'has no address'
    return new MailscoutError('MAIL_HOST_NOT_FOUND', `${name} ${reason} in DNS.`, {
      field: 'domain',
      cause: error,
    })
  }
  const reason = typeof code === 'string' ? code : errorMessage(error)
  return new MailscoutError('DNS_UNAVAILABLE', `The ${what} of ${name} could not be looked up (${reason}).`, {
    cause: error,
  })
}

const foundIn = <T>(answer: PromiseSettledResult<T[]> | undefined): T[] =>
  answer?.status === 'fulfilled' ? answer.value : []

const errorsIn = (answers: readonly PromiseSettledResult<unknown>[]): unknown[] =>
  answers.flatMap((answer) => (answer.status === 'rejected' ? [answer.reason] : []))
