/** Turns a probe's discovery report into monitors to choose from, and advice on what limits them. */

import type { DiscoveredService, DiscoveryResult } from '../../../../common/wire/discovery.ts'
import { inUnicode } from '../../text/international-domains.ts'
import { operatorReader, type Reader, remedyFor } from '../../text/remedies.ts'
import { type FleetProbe, whyNoMessages } from './fleet.ts'
import type { Advice, Proposal } from './proposal.ts'
import { proposeDomainCheck } from './propose-domain.ts'
import { lacking, proposeMessages } from './propose-messages.ts'
import {
  answers,
  bestOf,
  loginAt,
  nameOf,
  needsAppPassword,
  needsOAuth,
  serverOf,
  takesPassword,
  untrustedAt,
} from './services.ts'

export type Discovered = { subject: string; probe_id: string; report: DiscoveryResult }

export function propose(
  { subject, probe_id, report }: Discovered,
  probes: readonly FleetProbe[],
  { reader = operatorReader, hasForwardMailbox = false } = {},
): { proposals: Proposal[]; advice: Advice[] } {
  const isBlocked = seemsBlocked(report, probes.find(({ id }) => id === probe_id)?.port_25_blocked ?? false)
  const fleet = probes.map((probe) =>
    probe.id === probe_id ? { ...probe, port_25_blocked: isBlocked } : probe,
  )
  const services = report.services.map((service) => proposeService(service, report.services, isBlocked))
  const domainCheck = proposeDomainCheck(subject, services, report.services, fleet)
  // It also checks each MX, and goes on doing so when they change.
  const servers = services.map((one) =>
    domainCheck && one.role === 'mx' ? { ...one, recommended: false } : one,
  )
  const messages =
    report.mx_problem === undefined ? proposeMessages(subject, report.services, hasForwardMailbox) : []
  const obstacle = whyNoMessages(fleet)
  const inFleet = (proposal: Proposal) =>
    obstacle === undefined ? proposal : lacking(proposal, 'mail_account', obstacle)
  return {
    proposals: [...(domainCheck ? [domainCheck] : []), ...servers, ...messages.map(inFleet)],
    advice: advise(report, fleet, isBlocked, reader),
  }
}

/** One MX that is down is no sign of a blocked port, unless other ports work and no MX answers. */
function seemsBlocked({ services }: DiscoveryResult, isKnownBlocked: boolean): boolean {
  const mx = services.filter(({ role }) => role === 'mx')
  if (mx.some(answers)) return false
  const allTimedOut = mx.length > 0 && mx.every(({ state }) => state === 'timeout')
  return isKnownBlocked || (allTimedOut && services.some(answers))
}

const withUnicodeNames = (sentence: string): string => sentence.replace(/\bxn--[a-z0-9-]+/g, inUnicode)

const titles = { mx: 'MX', submission: 'Submission', imap: 'IMAP', pop3: 'POP3' }
function proposeService(
  service: DiscoveredService,
  all: readonly DiscoveredService[],
  isBlocked: boolean,
): Proposal {
  const { role, host, port, state, sources } = service
  const hasTwin = all.some((other) => other.role === role && other.host === host && other.port !== port)
  const server = hasTwin ? `${host}:${port}` : host
  return {
    role,
    name_parts: { title: titles[role], server: inUnicode(server) },
    monitor: {
      name: nameOf(titles[role], server),
      kind: role === 'mx' || role === 'submission' ? 'smtp' : role,
      target: serverOf(service),
    },
    recommended: state === 'ok' && (role === 'mx' || isFirstChoice(service, all)),
    status: state === 'timeout' || state === 'refused' ? 'failed' : state,
    needs: [],
    detail: withUnicodeNames(describe(service, isBlocked)),
    sources,
    logins: takesPassword(service) && !needsOAuth(service) ? [loginAt('target.auth', service)] : [],
    untrusted: untrustedAt('target', service),
  }
}

/** One check for sending and one for reading are enough: the other ports lead to the same server. */
const isFirstChoice = (service: DiscoveredService, all: readonly DiscoveredService[]): boolean =>
  service === bestOf(all, 'submission') || service === bestOf(all, 'imap', 'pop3')

function describe({ state, port, ms, reason = '' }: DiscoveredService, isBlocked: boolean): string {
  switch (state) {
    case 'ok':
      return `Answered in ${Math.round(ms)} ms.`
    case 'untrusted':
      return reason || 'Its certificate is not trusted.'
    case 'timeout':
      return port === 25 && isBlocked
        ? 'Timed out: port 25 seems to be blocked for the probe.'
        : `Timed out: the host is down, or a firewall drops port ${port}.`
    case 'refused':
      return `Connection refused: nothing listens on port ${port}, or a firewall rejects it.`
    case 'private':
      return 'Not tried, because its address is private.'
    case 'failed':
      return reason || 'The check failed.'
  }
}

function advise(
  report: DiscoveryResult,
  fleet: readonly FleetProbe[],
  isBlocked: boolean,
  reader: Reader,
): Advice[] {
  const { mx_problem, private_addresses: closed, notes } = report
  const advice: Advice[] = []
  if (mx_problem !== undefined) advice.push({ code: 'no_mx', text: withUnicodeNames(mx_problem) })
  if (isBlocked) {
    const remedy = fleet.some(({ has_relay }) => has_relay)
      ? 'Test messages are sent through the relay instead.'
      : remedyFor(reader, 'add_relay')
    const cause = "The probe's hosting provider probably blocks port 25, so it cannot check MX servers."
    advice.push({ code: 'port_25_blocked', text: `${cause} ${remedy}` })
  }
  if (closed.length > 0)
    advice.push({
      code: 'private_address',
      text:
        `The probe may not connect to private addresses (${closed.join(', ')}). ` +
        remedyFor(reader, 'allow_target'),
    })
  // The advice about port 25 already suggests a mail account.
  if (!isBlocked && !fleet.some(({ returns_mail }) => returns_mail))
    advice.push({
      code: 'no_return_mail',
      text: 'Round trips and mailbox checks need a probe with an account for test messages or an inbox.',
    })
  if (report.services.some(needsOAuth))
    advice.push({
      code: 'oauth_required',
      text:
        'At Microsoft, IMAP and POP3 logins need OAuth: a password does not work. The service checks ' +
        'stop before the login.',
    })
  if (report.services.some(needsAppPassword))
    advice.push({
      code: 'app_password',
      text:
        'At Google, IMAP and POP3 logins need OAuth or an app password: ' +
        "the account's password does not work.",
    })
  return [...advice, ...notes.map((text): Advice => ({ code: 'source_unusable', text }))]
}
