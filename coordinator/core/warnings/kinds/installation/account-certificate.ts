/** The certificate of one of Mailscout's own accounts expires soon. It is one fault, however many use it. */
import { warnFromMs } from '../../../../../common/certificate-warning.ts'
import { calendarDay } from '../../../../../common/durations.ts'
import { keyOfCertificate } from '../../../monitors/certificates.ts'
import { several } from '../../../text/numbers.ts'
import type { InstallationEvidence, OwnAccount } from '../../evidence.ts'
import { type FaultFacts, faultTiming, faultWords } from '../../fault.ts'
import { type OwnKind, seenNow } from '../../kind.ts'

const accountNames: Record<OwnAccount, string> = {
  alerts: 'the account for alert e-mails',
  forwards: 'the forward mailbox',
  reports: 'the DMARC mailbox',
  gateway: 'an SMS gateway',
  push: 'push messages to the operator',
}
/** The other accounts are in constant use, so their own faults report an expired certificate. */
const idleUsers = [accountNames.alerts, accountNames.gateway, accountNames.push]
const namedMax = 4

function usesIn({ account_certificates = [], probes }: InstallationEvidence) {
  const ofProbes = probes.flatMap(({ name, state, health }) =>
    (health?.certificates ?? []).map((seen) => ({
      ...seen,
      // The report of a lost probe may be from before the renewal.
      certificate: state === 'connected' ? seen.certificate : null,
      user: `the account for test messages of ${name}`,
    })),
  )
  const own = account_certificates.map(({ account, ...seen }) => ({ ...seen, user: accountNames[account] }))
  return [...own, ...ofProbes].map((use) => ({ ...use, server: `${use.host}:${use.port}` }))
}

export const accountCertificate: OwnKind<FaultFacts & { presented_by: string[] }, InstallationEvidence> = {
  title: "Account's certificate expires",
  advice: 'Renew it, or ask whoever runs that server. Once it has expired, Mailscout cannot use that server.',
  observe(evidence, open = []) {
    const { now_ms } = evidence
    const expiring = usesIn(evidence).flatMap(({ certificate, ...use }) =>
      certificate && warnFromMs(certificate) <= now_ms
        ? { ...use, ...certificate, key: keyOfCertificate(certificate) }
        : [],
    )
    return [...Map.groupBy(expiring, ({ key }) => key)].flatMap(([key, uses]) => {
      const { host, valid_until } = uses[0] ?? { host: '', valid_until: 0 }
      const users = [...new Set(uses.map(({ user }) => user))]
      const hasExpired = valid_until <= now_ms
      const isNews = !hasExpired || users.some((user) => idleUsers.includes(user))
      if (!isNews && !open.some((facts) => facts.key === key)) return []
      const end = `It ${hasExpired ? 'expired' : 'expires'} on ${calendarDay(valid_until)}`
      const more = users.length > namedMax ? ` and ${several(users.length - namedMax, 'other')}` : ''
      const used = `Needed for ${users.slice(0, namedMax).join(', ')}${more}`
      const facts = {
        key,
        name: `Certificate of ${host}`,
        text: `${end}. ${used}.`,
        brief: { forms: [end], notes: ['Renew it', used] },
        presented_by: [...new Set(uses.map(({ server }) => server))],
      }
      return seenNow(facts, now_ms, key)
    })
  },
  // After a restart, or while a server is unreachable, its certificate is not known.
  isOver: ({ presented_by }, evidence) =>
    presented_by.every((server) => {
      const uses = usesIn(evidence).filter((use) => use.server === server)
      return uses.length === 0 || uses.some(({ certificate }) => certificate !== null)
    }),
  ...faultWords,
  timing: faultTiming,
}
