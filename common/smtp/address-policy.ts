/**
 * Which IP addresses we may connect to for a customer. Customers choose the target, so without this check it
 * could be our own machine, a neighbor on its network, or a cloud metadata service. Each address is checked
 * right before it is used.
 */
import { BlockList, isIP } from 'node:net'

export type AddressPolicy = {
  /** Networks that may be targets although they are private, on any port. */
  readonly allowed: Networks
}

/** Separate by family: in one BlockList for both, `::/0` would also match every IPv4 address. */
type Networks = { ipv4: BlockList; ipv6: BlockList }

export type TargetVerdict = { allowed: true } | { allowed: false; reason: string }

/** Mail ports: SMTP, submission, IMAP and POP3, each plain and over TLS. */
export const mailPorts: ReadonlySet<number> = new Set([25, 465, 587, 993, 995, 143, 110])
/** Sending services also listen on these, because some clouds block the standard ones. */
export const alternativePorts: ReadonlySet<number> = new Set([2465, 2525, 2587])

/** Cloud metadata services, which hand out the machine's credentials. Always blocked. */
const metadata = networks([
  '169.254.169.254/32', // AWS, Azure, Google, OpenStack and others
  '169.254.170.2/32', // AWS task roles
  '169.254.169.253/32', // AWS resolver
  '168.63.129.16/32', // Azure host agent, though it looks public
  '100.100.100.200/32', // Alibaba
  '192.0.0.192/32', // Oracle
  'fd00:ec2::254/128', // AWS
  'fd20:ce::254/128', // Google
])

/** Special-purpose addresses (IANA registries, RFC 6890), which no public mail server has. */
const reserved: [network: string, name: string][] = [
  ['0.0.0.0/8', '"this network"'],
  ['10.0.0.0/8', 'a private network'],
  ['100.64.0.0/10', 'carrier-grade NAT'],
  ['127.0.0.0/8', 'this machine itself'],
  ['169.254.0.0/16', 'link-local'],
  ['172.16.0.0/12', 'a private network'],
  ['192.0.0.0/24', 'a protocol assignment'],
  ['192.0.2.0/24', 'documentation'],
  ['192.88.99.0/24', 'a 6to4 relay'],
  ['192.168.0.0/16', 'a private network'],
  ['198.18.0.0/15', 'benchmarking'],
  ['198.51.100.0/24', 'documentation'],
  ['203.0.113.0/24', 'documentation'],
  ['224.0.0.0/4', 'multicast'],
  ['240.0.0.0/4', 'reserved'],
  ['::1/128', 'this machine itself'],
  ['fc00::/7', 'a private network'],
  ['fe80::/10', 'link-local'],
  ['ff00::/8', 'multicast'],
  ['2001::/23', 'a protocol assignment'],
  ['2001:db8::/32', 'documentation'],
  ['3fff::/20', 'documentation'],
]
const reservedLists = reserved.map(([network, name]) => ({ list: networks([network]), name }))

/** Allowed in IPv6: global unicast, and NAT64, which is also checked as its embedded IPv4 address. */
const open6 = networks(['2000::/3', '64:ff9b::/96'])
const mapped = networks(['::ffff:0:0/96'])
const nat64 = networks(['64:ff9b::/96'])
const sixToFour = networks(['2002::/16'])

/**
 * @param allowed CIDRs or single addresses of private targets that are allowed, as in
 * `MAILSCOUT_ALLOW_TARGETS`.
 * @throws Error whose message completes the sentence "NAME …".
 */
export function createAddressPolicy(allowed: readonly string[] = []): AddressPolicy {
  return { allowed: networks(allowed) }
}

/** Reads `MAILSCOUT_ALLOW_TARGETS`. Throws like `createAddressPolicy`. */
export function parseAllowedTargets(text: string): string[] {
  const allowed = text.match(/[^\s,]+/g) ?? []
  createAddressPolicy(allowed)
  return [...allowed]
}

/** `allowed`: by the policy. `forbidden`: no policy can allow it. `name` completes "ADDRESS is …". */
export type AddressClass =
  { kind: 'public' } | { kind: 'allowed' } | { kind: 'private' | 'forbidden'; name: string }

/** Classifies an address regardless of protocol. The rules for mail and for HTTP both build on it. */
export function classifyAddress(address: string, policy: AddressPolicy): AddressClass {
  if (isIP(address) === 0) return { kind: 'forbidden', name: 'not an IP address' }
  // A zone (fe80::1%eth0) names an interface of this machine: no global address has one.
  if (address.includes('%')) return { kind: 'forbidden', name: 'link-local' }

  // A NAT64 or 6to4 address leads to the IPv4 address inside it.
  const plain = unmapped(address)
  const forms = isIP(plain) === 6 && leadsToIpv4(plain) ? [plain, embeddedIpv4(plain)] : [plain]
  if (forms.some((form) => contains(metadata, form))) return { kind: 'forbidden', name: 'a metadata service' }
  if (contains(policy.allowed, plain)) return { kind: 'allowed' }
  const name = forms.map(reservedAs).find((found) => found !== undefined)
  return name === undefined ? { kind: 'public' } : { kind: 'private', name }
}

const loopback = networks(['127.0.0.0/8', '::1/128'])
const onSite = networks([
  '10.0.0.0/8',
  '100.64.0.0/10',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.168.0.0/16',
  'fc00::/7',
  'fe80::/10',
])

/** How far away an address is. Only `internet` needs an uplink. */
export function scopeOf(address: string): 'host' | 'site' | 'internet' {
  if (contains(loopback, unmapped(address))) return 'host'
  return contains(onSite, unmapped(address)) ? 'site' : 'internet'
}

/** ::ffff:10.0.0.1 is 10.0.0.1 itself. */
export const unmapped = (address: string): string =>
  isIP(address) === 6 && contains(mapped, address) ? embeddedIpv4(address) : address

/** Whether we may connect to a mail server at this address and port. `reason` is for display. */
export function checkTarget(address: string, port: number, policy: AddressPolicy): TargetVerdict {
  if (isIP(address) === 0) return refused(`${JSON.stringify(address)} is not an IP address`)
  if (!Number.isInteger(port) || port < 1 || port > 65_535) return refused(`${port} is not a port`)
  const found = classifyAddress(address, policy)
  if (found.kind === 'forbidden') return refused(`${address} is ${found.name}`)
  if (found.kind === 'private') return refused(`${address} is ${found.name}, not a public mail server`)
  if (found.kind === 'public' && !mailPorts.has(port) && !alternativePorts.has(port))
    return refused(`port ${port} is not a mail port`)
  return { allowed: true }
}

const refused = (reason: string): TargetVerdict => ({ allowed: false, reason })

const contains = (list: Networks, address: string): boolean =>
  isIP(address) === 6 ? list.ipv6.check(address, 'ipv6') : list.ipv4.check(address, 'ipv4')

function reservedAs(address: string): string | undefined {
  const found = reservedLists.find(({ list }) => contains(list, address))
  if (found !== undefined) return found.name
  return isIP(address) === 4 || contains(open6, address) ? undefined : 'no global address'
}

const leadsToIpv4 = (address: string): boolean => contains(nat64, address) || contains(sixToFour, address)

/** From an IPv4-mapped, NAT64 (RFC 6052 §2.1: last four bytes) or 6to4 (RFC 3056: bytes 2 to 5) address. */
function embeddedIpv4(address: string): string {
  const groups = ipv6Groups(address)
  const [high = 0, low = 0] = contains(sixToFour, address) ? groups.slice(1, 3) : groups.slice(6)
  return `${high >> 8}.${high & 255}.${low >> 8}.${low & 255}`
}

/** The eight groups of a valid IPv6 address without zone. */
export function ipv6Groups(address: string): number[] {
  // The URL parser reads every notation, and returns hexadecimal groups with at most one `::`.
  const plain = new URL(`http://[${address}]/`).hostname.slice(1, -1)
  const [head = '', tail] = plain.split('::')
  const numbers = (part: string) =>
    part === '' ? [] : part.split(':').map((group) => Number.parseInt(group, 16))
  if (tail === undefined) return numbers(head)
  const before = numbers(head)
  const after = numbers(tail)
  return [...before, ...new Array<number>(8 - before.length - after.length).fill(0), ...after]
}

function networks(texts: readonly string[]): Networks {
  const lists: Networks = { ipv4: new BlockList(), ipv6: new BlockList() }
  for (const text of texts) {
    const network = parseNetwork(text)
    if (network === undefined)
      throw new Error(`must be networks like 10.1.0.0/16 or fd00:1::/32, not ${JSON.stringify(text)}`)
    lists[network.family].addSubnet(network.address, network.prefix, network.family)
  }
  return lists
}

export type Network = { address: string; prefix: number; family: 'ipv4' | 'ipv6' }

/** Reads `10.1.0.0/16` or a single address; undefined if it is neither. */
export function parseNetwork(text: string): Network | undefined {
  const [address = '', bits, ...rest] = text.trim().split('/')
  const family = isIP(address) === 6 ? 'ipv6' : 'ipv4'
  const prefixMax = family === 'ipv6' ? 128 : 32
  const prefix = bits === undefined ? prefixMax : Number(/^\d{1,3}$/.test(bits) ? bits : Number.NaN)
  const isSound = isIP(address) !== 0 && rest.length === 0 && prefix <= prefixMax
  return isSound ? { address, prefix, family } : undefined
}
