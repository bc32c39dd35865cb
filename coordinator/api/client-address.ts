/** The one rule for the address of a request's client. No other header of a proxy can set it. */
import type { IncomingMessage } from 'node:http'
import { isIP, SocketAddress } from 'node:net'
import { TLSSocket } from 'node:tls'
import type { FastifyInstance } from 'fastify'
import { ipv6Groups, unmapped } from '../../common/smtp/address-policy.ts'
import { parseTrustedProxies, type TrustedProxies } from '../settings/trusted-proxies.ts'

export type Client = {
  /** Always an IP address in its usual notation, or `unknown` if the connection has already been reset. */
  address: string
  /** What limits count by: the IPv4 address, or the /64 of an IPv6 address, which one host usually has. */
  network: string
}

/** Whether the request came to Mailscout's own HTTPS port. */
export const isOverTls = ({ socket }: Pick<IncomingMessage, 'socket'>): boolean => socket instanceof TLSSocket

const noProxies = parseTrustedProxies('none')

/** No proxy is in front of the HTTPS port, though a forwarded port can make the internet look private. */
const proxiesFor = (request: Pick<IncomingMessage, 'socket'>, proxies: TrustedProxies): TrustedProxies =>
  isOverTls(request) ? noProxies : proxies

/** Sets `request.client`. It runs first, because a closed socket no longer knows its peer. */
export function identifyClients(app: FastifyInstance, proxies: TrustedProxies): void {
  app.addHook('onRequest', async (request) => {
    const forwardedFor = String(request.headers['x-forwarded-for'] ?? '')
    request.client = clientOf(request.socket.remoteAddress ?? '', forwardedFor, proxiesFor(request, proxies))
  })
}

/**
 * Each proxy appends the address of its own peer, so the header is read from the right, for as long as the
 * entry was written by a trusted proxy. If that proxy wrote no address, it counts as the client itself.
 */
export function clientOf(peer: string, forwardedFor: string, proxies: TrustedProxies): Client {
  let address = readAddress(peer)
  if (address === undefined) return { address: 'unknown', network: 'unknown' }
  for (const entry of forwardedFor.split(',').reverse().slice(0, proxies.hopsMax)) {
    if (!proxies.networks.check(address, familyOf(address))) break
    const before = readAddress(entry.trim())
    if (before === undefined) break
    address = before
  }
  return { address, network: networkOf(address) }
}

/** The client's address, or null if that is known to be an untrusted proxy's or a CDN's (RFC 8586). */
export function originOf({ headers, socket }: IncomingMessage, proxies: TrustedProxies): string | null {
  const forwardedFor = String(headers['x-forwarded-for'] ?? '')
  const { address } = clientOf(socket.remoteAddress ?? '', forwardedFor, proxiesFor({ socket }, proxies))
  const first = readAddress(forwardedFor.replace(/,.*/, '').trim())
  if (first !== undefined && first !== address) return null
  const mayBeCdn = headers['cdn-loop'] !== undefined && !forwardedFor.includes(',')
  return mayBeCdn || isIP(address) === 0 ? null : address
}

/** Some proxies add the port, as in `192.0.2.1:4711` and `[2001:db8::1]:4711`. A zone is dropped. */
export function readAddress(text: string): string | undefined {
  const host = /^\[(.+)\](?::\d+)?$/.exec(text)?.[1] ?? /^([\d.]+):\d+$/.exec(text)?.[1] ?? text
  if (isIP(host) === 0) return undefined
  if (isIP(host) === 4) return host
  return unmapped(new SocketAddress({ address: host.replace(/%.*/, ''), family: 'ipv6' }).address)
}

export const familyOf = (address: string) => (isIP(address) === 6 ? 'ipv6' : 'ipv4')

function networkOf(address: string): string {
  if (isIP(address) === 4) return address
  const groups = ipv6Groups(address).map((group) => group.toString(16))
  return groups.slice(0, 4).join(':')
}
