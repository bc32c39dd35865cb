/** Turns a probe's discovery report into monitors to choose from, and advice on what limits them. */

import type { DiscoveredService, DiscoveryResult } from '../../../common/wire/discovery.ts'
import { isAtGoogle, isAtMicrosoft } from '../quotas/providers.ts'
import { inUnicode } from '../text/international-domains.ts'
import { operatorReader, type Reader, remedyFor } from '../text/remedies.ts'
import type { Advice, Proposal } from './proposal.ts'
import { isHosted } from './software.ts'

/** The abilities of an active probe. */
export type FleetProbe = { id: string; returns_mail: boolean; has_relay: boolean; port_25_blocked: boolean }

export type Discovered = { subject: string; probe_id: string; report: DiscoveryResult }

export function propose(
  { subject, probe_id, report }: Discovered,
  probes: readonly FleetProbe[],
  reader = operatorReader,
): { proposals: Proposal[]; advice: Advice[] } {
  const isBlocked = seemsBlocked(report, probes.find(({ id }) => id === probe_id)?.port_25_blocked ?? false)
  const fleet = probes.map((probe) =>
    probe.id === probe_id ? { ...probe, port_25_blocked: isBlocked } : probe,
  )
  const services = report.services.map((service) => proposeService(service, report.services, isBlocked))
  const messages = report.mx_problem === undefined ? proposeMessages(subject, report.services) : []
  const obstacle = whyNoMessages(fleet)
  const inFleet = (proposal: Proposal) =>
    obstacle === undefined ? proposal : lacking(proposal, 'mail_account', obstacle)
  return {
    proposals: [...services, ...messages.map(inFleet)],
    advice: advise(report, fleet, isBlocked, reader),
  }
}

/** The one end-to-end test to lead with. At a provider, nobody can install the responder on the server. */
export function deliveryTestOf(
  { services }: DiscoveryResult,
  proposals: readonly Proposal[],
): 'roundtrip' | 'mailbox' | null {
  const role = isHosted(services) ? 'mailbox' : 'roundtrip'
  return proposals.some((proposal) => proposal.role === role) ? role : null
}

const lacking = (proposal: Proposal, need: Proposal['needs'][number], detail: string): Proposal => ({
  ...proposal,
  status: 'unavailable',
  needs: [...proposal.needs, need],
  detail,
})

/** One MX that is down is no sign of a blocked port, unless other ports work and no MX answers. */
function seemsBlocked({ services }: DiscoveryResult, isKnownBlocked: boolean): boolean {
  const mx = services.filter(({ role }) => role === 'mx')
  if (mx.some(answers)) return false
  const allTimedOut = mx.length > 0 && mx.every(({ state }) => state === 'timeout')
  return isKnownBlocked || (allTimedOut && services.some(answers))
}

const answers = ({ state }: DiscoveredService): boolean => state === 'ok' || state === 'untrusted'

const withUnicodeNames = (sentence: string): string => sentence.replace(/\bxn--[a-z0-9-]+/g, inUnicode)

const titles = { mx: 'MX', submission: 'Submission', imap: 'IMAP', pop3: 'POP3' }
const nameLengthMax = 120

/** A host name may be longer than a monitor's name. */
const nameOf = (title: string, what: string): string =>
  [...`${title} ${inUnicode(what)}`].slice(0, nameLengthMax).join('')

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
  }
}

const serverOf = ({ host, port, tls, state }: DiscoveredService) => ({
  host,
  port,
  tls,
  ...(state === 'untrusted' && { verify_tls: false }),
})

const takesPassword = ({ role, tls }: DiscoveredService): boolean =>
  role !== 'mx' && (tls === 'implicit' || tls === 'starttls')

/** Checks the host, because a domain whose MX is at Microsoft may still keep mailboxes on its own server. */
const needsOAuth = ({ role, host }: DiscoveredService): boolean =>
  role !== 'mx' && isAtMicrosoft({ address: '', hosts: [host] })

const needsAppPassword = ({ role, host }: DiscoveredService): boolean =>
  role !== 'mx' && isAtGoogle({ address: '', hosts: [host] })

const loginAt = (field: string, { host, port, state }: DiscoveredService) => ({
  field,
  host,
  port,
  verified: state !== 'untrusted',
})

/** The best responding server with one of these roles. Earlier roles win a tie. */
function bestOf(all: readonly DiscoveredService[], ...roles: DiscoveredService['role'][]) {
  const rank = (service: DiscoveredService) =>
    (service.state === 'ok' ? 0 : 2) + Number(!takesPassword(service))
  return roles
    .flatMap((role) => all.filter((service) => service.role === role && answers(service)))
    .toSorted((a, b) => rank(a) - rank(b))[0]
}

/** One check for sending and one for reading are enough: the other ports lead to the same server. */
const isFirstChoice = (service: DiscoveredService, all: readonly DiscoveredService[]): boolean =>
  service === bestOf(all, 'submission') || service === bestOf(all, 'imap', 'pop3')

function describe({ state, port, ms, reason = '' }: DiscoveredService, isBlocked: boolean): string {
  switch (state) {
    case 'ok':
      return `Answered in ${Math.round(ms)} ms.`
    case 'untrusted':
      return `Its certificate is not trusted, so this monitor would not verify it. ${reason}`.trim()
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

/** None of these is `recommended`, so that no script sends to an address that the user did not choose. */
function proposeMessages(subject: string, services: readonly DiscoveredService[]): Proposal[] {
  const domain = subject.slice(subject.lastIndexOf('@') + 1)
  const testAddress = `scout@${domain}`
  const roundTrip: Proposal = {
    role: 'roundtrip',
    monitor: { name: nameOf('Round trip', domain), kind: 'roundtrip', target: { address: testAddress } },
    recommended: false,
    status: 'untested',
    needs: [],
    detail: 'Sends a test message and waits for the reply. Needs the responder on the mail server.',
    sources: [],
    logins: [],
  }
  if (subject.includes('@')) return [roundTrip, ...proposeMailboxChecks(subject, subject, services)]
  const withoutAddress = proposeMailboxChecks(subject, testAddress, services)
    .filter(({ role }) => role === 'mailbox')
    .map((proposal) => lacking(proposal, 'address', 'Needs the address of a mailbox.'))
  return [roundTrip, ...withoutAddress]
}

function proposeMailboxChecks(
  subject: string,
  address: string,
  services: readonly DiscoveredService[],
): Proposal[] {
  const reader = bestOf(services.filter(takesPassword), 'imap', 'pop3')
  if (reader === undefined) return []
  const mailbox = { protocol: reader.role, ...serverOf(reader), auth: { user: address } }
  const delivery: Proposal = {
    role: 'mailbox',
    monitor: { name: nameOf('Delivery to', subject), kind: 'mailbox', target: { address, mailbox } },
    recommended: false,
    status: 'untested',
    needs: [],
    detail: 'Sends a test message, finds it in the mailbox and deletes it. Needs the password.',
    sources: reader.sources,
    logins: [loginAt('target.mailbox.auth', reader)],
  }
  if (needsOAuth(reader)) return [lacking({ ...delivery, logins: [] }, 'oauth', 'Needs an OAuth login.')]
  const sender = bestOf(services.filter(takesPassword), 'submission')
  if (sender === undefined || needsOAuth(sender)) return [delivery]
  const twoWay: Proposal = {
    ...delivery,
    role: 'two_way',
    monitor: {
      name: nameOf('Mail to and from', subject),
      kind: 'mailbox',
      target: { address, mailbox, submission: serverOf(sender) },
    },
    detail: 'Tests delivery in the same way, and also sends a message from the account. Needs the password.',
    logins: [...delivery.logins, loginAt('target.mailbox.auth', sender)],
  }
  return [delivery, twoWay]
}

function whyNoMessages(fleet: readonly FleetProbe[]): string | undefined {
  const receiving = fleet.filter(({ returns_mail }) => returns_mail)
  if (receiving.length === 0) return 'No probe has an account or an inbox for test messages yet.'
  if (receiving.some(({ has_relay, port_25_blocked }) => has_relay || !port_25_blocked)) return undefined
  return 'No probe can send test messages: port 25 seems to be blocked, and none has a relay.'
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
