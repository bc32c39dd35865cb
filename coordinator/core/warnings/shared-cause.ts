/** Which outages can have the same cause as a warning. outage-hold.ts decides what follows from that. */
import type { ProblemCode } from '../../../common/deliverability/problems.ts'
import type { Outcome } from '../../../common/wire/results.ts'
import { type Answer, stateOf } from '../../features/registrations/core/registration.ts'
import type { Cause } from '../incidents/cause.ts'
import type { CauseCode } from '../incidents/cause-facts.ts'
import type { SeenRoute } from '../monitors/mail-routes.ts'
import { causeOf, type Pile } from '../reporters/piles.ts'
import type { FailedTest } from './failed-tests.ts'
import type { WarningKind } from './kinds.ts'
import type { Warning } from './warning.ts'

export type OutageCause = Pick<Cause, 'outcome' | 'facts'>

export type SharedCause = {
  /** `facts` are the warning's. */
  matches(outage: OutageCause, facts: object): boolean
  /** At this urgency the tests are likely to fail, but the warning can open before they do. */
  leadsAt?: Warning['urgency']
  /** For a kind that shares a cause only sometimes. */
  appliesTo?(warning: { facts: object; is_domain_broken?: boolean }): boolean
}

const outcomesOfMx: Partial<Record<CauseCode, Outcome>> = {
  no_route: 'dns',
  no_connection: 'unreachable',
  refused: 'refused',
  unknown_address: 'refused',
}

/** Through a relay a test only times out, but its alert names what the probe then found at the MX. */
const outcomeAtMx = ({ facts }: OutageCause): Outcome | undefined =>
  facts.finding?.source === 'mx' && facts.finding.is_certain
    ? outcomesOfMx[facts.finding.answer.code]
    : undefined

const failsWith =
  (...outcomes: Outcome[]) =>
  (outage: OutageCause): boolean =>
    outcomes.some((one) => one === outage.outcome || one === outcomeAtMx(outage))

const reported = ({ facts }: OutageCause) => (facts.finding?.source === 'reporter' ? facts.finding : null)

/** Without MX records, mail goes to the domain's own address, which is usually a web server. */
const mx: SharedCause = { matches: failsWith('dns', 'unreachable', 'refused', 'bounced'), leadsAt: 'high' }

const absences: readonly ProblemCode[] = [
  'spf_missing',
  'spf_void_lookups',
  'dkim_key_missing',
  'dmarc_missing',
  'lookup_failing',
]

/** A domain that expires, or whose zone is replaced, loses these together with its MX records. */
const otherRecord: SharedCause = {
  ...mx,
  appliesTo: ({ facts, is_domain_broken = false }) =>
    is_domain_broken && 'code' in facts && absences.some((code) => code === facts.code),
}

/** A registrar takes a domain out of DNS, or parks it. */
const registration: SharedCause = {
  ...mx,
  appliesTo: ({ facts }: { facts: { answer?: Answer } }) => stateOf(facts.answer ?? null) !== 'expiring',
}

const byKind: Record<WarningKind<'monitor' | 'reporter'>, SharedCause | null> = {
  mx,
  domain_registration: registration,
  spf: otherRecord,
  dkim: otherRecord,
  dmarc: otherRecord,
  dnssec: { matches: failsWith('dns'), leadsAt: 'high' },
  mta_sts: { matches: failsWith('dns', 'tls'), leadsAt: 'high' },
  dane: { matches: failsWith('dns', 'tls'), leadsAt: 'high' },
  certificate_expires: { matches: failsWith('tls'), leadsAt: 'highest' },
  mail_loss: { matches: failsWith('timeout') },
  mail_rejected: { matches: failsWith('refused', 'bounced') },
  sender_blocked: { matches: failsWith('blocked'), leadsAt: 'normal' },
  near_limit: { matches: failsWith('over_limit') },
  oauth_rejected: { matches: failsWith('auth') },
  location_failing: {
    matches: ({ facts }, { failures }: { failures: FailedTest[] }) =>
      failures.every(({ cause }) => cause.code === facts.code),
  },
  route_failing: {
    matches: ({ outcome }, route: SeenRoute) => outcome === route.outcome,
    leadsAt: 'normal',
  },
  blocklist_broken: { matches: failsWith('blocked') },
  spool_full: { matches: (outage) => reported(outage)?.problem?.part === 'spool_full', leadsAt: 'highest' },
  queue_piling: {
    matches(outage, pile: Pile) {
      const response = reported(outage)?.response
      return response ? causeOf({ response }) === causeOf(pile) : false
    },
  },

  // These say why no alert will come. The safety net waits for the first two.
  failing_since_edit: null,
  responder_outdated: null,
  never_passed: null,
  forward_refused: null,
  search_unfinished: null,
  // These are about how other servers treat the mail, which an outage does not show.
  filed_as_junk: null,
  blocklisted: null,
  reverse_dns: null,
  outgoing_tls: null,
  sender_failing: null,
  tls_failing: null,
  provider_rejecting: null,
  // These need a remedy of their own, whatever else fails.
  former_mx: null,
  sending_surge: null,
  filter_open: null,
  // Silence shows no cause.
  reports_stopped: null,
  reporter_silent: null,
}

const sharedCauses = new Map(Object.entries(byKind))

/** Null if no alert can stand for a warning of this kind. */
export const sharedCauseOf = (kind: string): SharedCause | null => sharedCauses.get(kind) ?? null
