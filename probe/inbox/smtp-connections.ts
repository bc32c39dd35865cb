/** Per-address connection limits and TLS fallback for the probe's SMTP inbox. */
import { isIPv6 } from 'node:net'
import type { SMTPServerOptions, SMTPServerSession } from 'smtp-server'
import { ipv6Groups } from '../../common/smtp/address-policy.ts'
import type { InboundConnection } from './inbox.ts'
import { hasFailedTls } from './tracking-server.ts'

/** How many addresses with failed TLS are remembered. Any further ones are still offered TLS. */
const withoutTlsMax = 1000

export const reply = (responseCode: number, message: string): Error =>
  Object.assign(new Error(message), { responseCode })

/** Limits the connections per address, and stops offering TLS to a server whose handshake failed. */
export function connectionHandlers(
  perAddressMax: number,
  counters: { failed_tls: number; refused_connections: number },
): Required<Pick<SMTPServerOptions, 'onConnect' | 'onClose'>> {
  const openByAddress = new Map<string, number>()
  const counted = new WeakSet<object>()
  const withoutTls = new Set<string>()

  return {
    onConnect(session, done) {
      const key = addressKey(session.remoteAddress)
      const open = openByAddress.get(key) ?? 0
      if (open >= perAddressMax) {
        counters.refused_connections += 1
        return done(reply(421, 'too many connections from your address, try again later'))
      }
      openByAddress.set(key, open + 1)
      counted.add(session)
      if (withoutTls.has(key)) session.disabledCommands = ['AUTH', 'STARTTLS']
      done()
    },

    onClose(session) {
      if (!counted.delete(session)) return
      const key = addressKey(session.remoteAddress)
      const open = (openByAddress.get(key) ?? 1) - 1
      if (open > 0) openByAddress.set(key, open)
      else openByAddress.delete(key)

      if (hasFailedTls(session)) {
        counters.failed_tls += 1
        if (withoutTls.size < withoutTlsMax) withoutTls.add(key)
      } else if (session.disabledCommands !== undefined && !hasSentMail(session)) {
        // The client left without sending, so it probably requires TLS. Offer it again.
        withoutTls.delete(key)
      }
    },
  }
}

export const connectionOf = (session: SMTPServerSession, hasCertificate: boolean): InboundConnection => ({
  address: session.remoteAddress,
  helo: session.hostNameAppearsAs,
  tls: session.secure ? (session.tlsOptions || { version: 'TLS' }).version : null,
  offeredTls: hasCertificate && !session.disabledCommands?.includes('STARTTLS'),
})

/** `transaction` is the number of the next message. */
const hasSentMail = ({ transaction }: SMTPServerSession): boolean => transaction > 1

/** Addresses in one IPv6 /64 count as one, because each customer of a provider has at least that many. */
function addressKey(address: string): string {
  return isIPv6(address) ? ipv6Groups(address).slice(0, 4).join(':') : address
}
