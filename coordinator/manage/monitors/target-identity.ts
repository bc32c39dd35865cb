/** Compares targets in canonical form. Pure. */
import { isIP, SocketAddress } from 'node:net'
import { readServer } from '../../../common/typed.ts'
import type { MonitorTarget } from '../../../common/wire/assignment.ts'

/** Whether `after` tests something other than `before`. Encryption settings and limits are ignored. */
export const isDifferentTarget = (before: MonitorTarget, after: MonitorTarget): boolean =>
  targetKey(before) !== targetKey(after)

export const targetKey = (target: MonitorTarget): string => JSON.stringify(destination(target))

type Place = Partial<Record<'address' | 'domain' | 'host' | 'folder' | 'protocol', string>> & {
  port?: number
  auth?: { user: string }
  mailbox?: Place
  submission?: Place
}

const smtpPort = 25

function destination(target: MonitorTarget | Place): unknown[] {
  const { address, domain, host, port, protocol, folder, auth, mailbox, submission } = target as Place
  const server = host === undefined ? undefined : readServer(host)
  return [
    domain ?? (address && canonicalAddress(address)),
    server === undefined ? address && literalOf(address) : canonicalHost(server.host),
    port ?? server?.port ?? smtpPort,
    protocol,
    // The folder is opened only after a login.
    auth && [canonicalAddress(auth.user), canonicalFolder(folder)],
    mailbox && destination(mailbox),
    submission && destination(submission),
  ]
}

/** Case matters before the @, but not in the domain (RFC 5321 §2.4). */
function canonicalAddress(address: string): string {
  const at = address.lastIndexOf('@')
  if (at < 0) return address
  return address.slice(0, at + 1) + (literalOf(address) ?? canonicalHost(address.slice(at + 1)))
}

/** The IP address of `scout@[192.0.2.1]`, which is also its server. */
function literalOf(address: string): string | undefined {
  const literal = /@\[(?:IPv6:)?([^@]*)\]$/i.exec(address)?.[1]
  return literal && canonicalHost(literal)
}

/** An IPv6 address has many notations, and tests report the shortest. */
export const canonicalHost = (host: string): string =>
  isIP(host) === 6
    ? new SocketAddress({ address: host, family: 'ipv6' }).address
    : host.toLowerCase().replace(/\.$/, '')

/** INBOX is the default, and the only name in which case never matters (RFC 9051 §5.1). */
const canonicalFolder = (folder = 'INBOX'): string => (/^inbox$/i.test(folder) ? 'INBOX' : folder)
