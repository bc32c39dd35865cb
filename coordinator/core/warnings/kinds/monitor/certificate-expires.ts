/** A certificate expires soon. It is one warning, however many servers present it. */
import { warnFromMs } from '../../../../../common/certificate-warning.ts'
import { dayMs } from '../../../../../common/durations.ts'
import type { Certificate } from '../../../../../common/wire/results.ts'
import {
  expiryStepsMs,
  expiryWarning,
  keyOfCertificate,
  needsExpiryWarning,
  type SeenCertificate,
  timeLeft,
  urgencyOf,
} from '../../../monitors/certificates.ts'
import { type Kind, withOthers } from '../../kind.ts'

/** Longer than any test interval, so that some result schedules the review for the exact time. */
const lookAheadMs = 2 * dayMs

const isNearExpiry = (certificate: Certificate | undefined, refused: boolean, nowMs: number): boolean =>
  certificate !== undefined && needsExpiryWarning({ ...certificate, refused }, nowMs + lookAheadMs)

const serverOf = ({ host, port }: SeenCertificate): string => `${host} on port ${port}`

export const certificateExpires: Kind<{ servers: SeenCertificate[] }> = {
  title: 'Certificate expiry',
  observe({ certificates, now_ms }) {
    const expiring = certificates
      .filter((certificate) => needsExpiryWarning(certificate, now_ms))
      .toSorted((a, b) => a.host.localeCompare(b.host))
    return [...Map.groupBy(expiring, keyOfCertificate)].flatMap(([key, servers]) =>
      servers.slice(0, 1).map((first) => ({
        key,
        urgency: urgencyOf(first, now_ms),
        since_ms: Math.floor(warnFromMs(first)),
        facts: { servers },
      })),
    )
  },

  // It is not over if the server is unreachable, or if the certificate has expired and now fails the tests.
  isOver: ({ servers }, { certificates, routes }) =>
    servers.every((server) => {
      // Only a route check sees a second certificate.
      if (
        server.key_type &&
        !routes.some(({ mx, outcome }) => mx === server.host.toLowerCase() && outcome === 'ok')
      )
        return false
      const presented = certificates.filter((certificate) => serverOf(certificate) === serverOf(server))
      return (
        presented.length > 0 &&
        presented.every((certificate) => keyOfCertificate(certificate) !== keyOfCertificate(server))
      )
    }),

  brief({ servers: [first] }, { now_ms }) {
    const when = first && first.valid_until > now_ms ? `expires ${timeLeft(first, now_ms)}` : 'has expired'
    const named = first ? [`certificate of ${serverOf(first)} ${when}`] : []
    return { forms: [...named, `certificate ${when}`], notes: ['Renew it'] }
  },
  describe: ({ servers }, { now_ms }) =>
    withOthers(
      servers.map((server) => expiryWarning(server, now_ms)),
      servers.map(serverOf),
    ),
  byLocation: ({ servers }, { now_ms }) =>
    servers.map((server) => ({ ...server, text: expiryWarning(server, now_ms) })),
  isSuggestedBy: ({ outcome, detail: { certificate, other_certificates } }, nowMs) =>
    isNearExpiry(certificate, outcome === 'tls', nowMs) ||
    other_certificates?.some((other) => isNearExpiry(other.certificate, false, nowMs)) === true,
  changesAt: ({ certificates }) => certificates.flatMap(expiryStepsMs),
  spansMonitors: true,
}
