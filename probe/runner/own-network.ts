/** What this machine's routing table says about an address. Nothing is sent to find out. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { isIPv6 } from 'node:net'
import { smtpPort } from '../../common/smtp/mx.ts'
import type { LacksRoute } from '../../common/smtp/try-hosts.ts'

export const hasKernelRouteTo = async (address: string): Promise<boolean> =>
  (await sourceFor(address)) !== undefined

/**
 * Containers and home networks often have a default route and a private IPv6 address that lead nowhere. From
 * there, silence says nothing about a public address.
 */
export const mayLackIpv6 = async (address: string): Promise<boolean> =>
  isPublicIpv6(address) && !isPublicIpv6((await sourceFor(address)) ?? '')

/** A refusal shows that packets get through, whatever the routing table suggests. */
export const lacksRoute: LacksRoute = async (address, { reasonCode }) =>
  reasonCode !== 'connection_refused' && (!(await hasKernelRouteTo(address)) || (await mayLackIpv6(address)))

const isPublicIpv6 = (address: string): boolean => /^[23][\da-f]{3}:/i.test(address)

/** Connecting a UDP socket makes the kernel choose a route and a source address. */
async function sourceFor(address: string): Promise<string | undefined> {
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4')
  try {
    socket.connect(smtpPort, address)
    await once(socket, 'connect')
    return socket.address().address
  } catch {
    return undefined
  } finally {
    socket.close()
  }
}
