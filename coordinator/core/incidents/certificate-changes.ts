/** Finds the certificates that were replaced shortly before an incident. */
import { isoTime } from '../../../common/durations.ts'
import type { Certificate } from '../../../common/wire/results.ts'
import { whenChanged } from '../domains/change-text.ts'

/** The first and the last time that a monitor got this certificate from this host. */
export type CertificateSighting = Omit<Certificate, 'problem'> & {
  monitor_id: string
  host: string
  first_ms: number
  last_ms: number
}

export function certificateChanges(sightings: readonly CertificateSighting[], sinceMs: number) {
  const byServer = Map.groupBy(sightings, ({ monitor_id, host }) => `${monitor_id} ${host}`)
  const changes = [...byServer.values()].flatMap((its) => {
    const [after, before] = its.toSorted((a, b) => b.last_ms - a.last_ms)
    // Servers behind one name may each have their own certificate.
    if (after === undefined || before === undefined || before.last_ms > after.first_ms) return []
    const when = whenChanged({ last_seen_ms: before.last_ms, noticed_ms: after.first_ms }, sinceMs)
    const { monitor_id, host } = after
    const text = `The certificate of ${host} changed ${when}`
    return [{ monitor_id, host, before: describe(before), after: describe(after), text }]
  })
  // SMTP and IMAP on one host usually share the certificate.
  return [...new Map(changes.map((change) => [`${change.host} ${change.after}`, change])).values()]
}

const day = (ms: number): string => isoTime(ms).slice(0, 10)

const describe = ({ subject, issuer, valid_from, valid_until }: CertificateSighting): string =>
  `${subject}, issued by ${issuer}, valid from ${day(valid_from)} to ${day(valid_until)}`
