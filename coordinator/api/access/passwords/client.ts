/** Names the client whose sign-in attempts are counted together. */
import { BlockList, isIP } from 'node:net'
import type { FastifyRequest } from 'fastify'

/** Where a reverse proxy can be. X-Forwarded-For from anywhere else may be forged. */
const proxies = new BlockList()
proxies.addSubnet('127.0.0.0', 8)
proxies.addSubnet('10.0.0.0', 8)
proxies.addSubnet('172.16.0.0', 12)
proxies.addSubnet('192.168.0.0', 16)
proxies.addSubnet('::1', 128, 'ipv6')
proxies.addSubnet('fc00::', 7, 'ipv6')

export function clientOf({ ip = '', headers }: Pick<FastifyRequest, 'ip' | 'headers'>): string {
  const forwarded = String(headers['x-forwarded-for']).split(',').at(-1)?.trim() ?? ''
  const isProxied = isIP(forwarded) !== 0 && proxies.check(ip, isIP(ip) === 6 ? 'ipv6' : 'ipv4')
  const address = (isProxied ? forwarded : ip).replace(/^::ffff:(?=\d+\.)/i, '')
  if (isIP(address) !== 6) return address
  // One host usually has a whole /64.
  const [head = [], tail = []] = address
    .replace(/%.*/, '')
    .split('::')
    .map((part) => part.split(':').filter(Boolean))
  return [...head, ...Array(8 - head.length - tail.length).fill('0'), ...tail].slice(0, 4).join(':')
}
