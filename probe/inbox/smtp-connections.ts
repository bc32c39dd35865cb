/** Who may connect to the probe's own inbox how often, and whom it offers TLS. */
import { isIPv6 } from 'node:net'
import type { SMTPServerOptions, SMTPServerSession } from 'smtp-server'
import { ipv6Groups } from '../../common/smtp/address-policy.ts'
import type { InboundConnection } from './inbox.ts'
import { hasFailedTls } from './prompt-server.ts'

/** Of more mail servers with which TLS failed, the others go on being offered it. */
const withoutTlsMax = 1000

/** The answer to a sender, with its reply code. */
export const reply = (responseCode: number, message: string): Error =>
  Object.assign(new Error(message), { responseCode })

/** Bounds the connections of each address, and offers no TLS to a server with which it failed. */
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
      } else if (session.disabledCommands !== undefined && !hasBroughtMail(session)) {
        // It insists on TLS, so it gets another try.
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

/** `transaction` is the number of the next mail. */
const hasBroughtMail = ({ transaction }: SMTPServerSession): boolean => transaction > 1

/** One customer of an IPv6 provider has at least a /64: its addresses count as one. */
function addressKey(address: string): string {
  return isIPv6(address) ? ipv6Groups(address).slice(0, 4).join(':') : address
}
