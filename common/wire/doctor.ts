/** The doctor's checks, run over the link (requests.ts). */
import { type Static, Type } from 'typebox'
import { domainOf } from '../mail/headers.ts'
import type { Reference } from './assignment.ts'
import { Sending } from './results.ts'
import { HostName, literals, MailAddress, strict } from './schema.ts'

export const doctorServersMax = 6
export const findingLengthMax = 1000

/** A mail server, or those of a domain. */
const Server = Type.Union([strict({ host: HostName }), strict({ domain: HostName })])
export type DoctorServer = Static<typeof Server>

/** The servers that receive mail for these addresses on port 25. */
export const serversOf = (recipients: readonly Reference[]): DoctorServer[] =>
  recipients
    .filter(({ port = 25 }) => port === 25)
    .map(({ address, host }) => (host === undefined ? { domain: domainOf(address) } : { host }))

export const DoctorRequest = strict({
  /** Servers that should answer on port 25. Sessions with them end after EHLO. */
  servers: Type.Array(Server, { maxItems: doctorServersMax }),
  /** The public addresses in its DNS records. Behind NAT, only the coordinator knows them. */
  addresses: Sending.properties.addresses,
  /** The SMTP servers of other probes' accounts, to try on 465 and 587 if port 25 is blocked. */
  submission_hosts: Type.Optional(Type.Array(HostName, { maxItems: doctorServersMax })),
})
export type DoctorRequest = Static<typeof DoctorRequest>

const Sentence = Type.String({ maxLength: findingLengthMax })

/** The `check` of a finding that is there only if 25, 465 and 587 are all blocked. */
export const submissionBlocked = 'submission_blocked'

export const DoctorReport = strict({
  findings: Type.Array(
    strict({
      /** What was checked, such as `disk` or `relay`. */
      check: Type.String({ pattern: '^[a-z0-9_]{1,40}$' }),
      kind: literals('ok', 'fault', 'note'),
      found: Sentence,
      advice: Type.Optional(Sentence),
    }),
    { maxItems: 200 },
  ),
  port_25: literals('open', 'blocked', 'unknown'),
})
export type DoctorReport = Static<typeof DoctorReport>

/** Asks for a session with another probe's inbox, which ends after RCPT. */
export const ReachRequest = strict({ address: MailAddress })

/** `silent`: no connection. `not_tried`: there was no server to try, or the session broke off. */
export const Reach = strict({ outcome: literals('accepted', 'rejected', 'silent', 'not_tried') })
export type Reach = Static<typeof Reach>
