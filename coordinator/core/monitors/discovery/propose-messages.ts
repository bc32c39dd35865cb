/** The delivery tests that a discovery proposes. */

import type { DiscoveredService } from '../../../../common/wire/discovery.ts'
import { inUnicode } from '../../text/international-domains.ts'
import type { Proposal } from './proposal.ts'
import {
  bestOf,
  isUnprovenGuess,
  loginAt,
  nameOf,
  needsOAuth,
  serverOf,
  takesPassword,
  untrustedAt,
} from './services.ts'

export const lacking = (proposal: Proposal, need: Proposal['needs'][number], detail: string): Proposal => ({
  ...proposal,
  status: 'unavailable',
  needs: [...proposal.needs, need],
  // The wizard can supply everything but a server, so that reason stays.
  detail: proposal.needs.includes('server') ? proposal.detail : detail,
})

const unprovenGuess = ({ host }: DiscoveredService): string =>
  `The name ${inUnicode(host)} is only a guess, and its certificate is not trusted, so it gets no ` +
  'password. If it is your server, add the mailbox check by hand.'

/** None of these is `recommended`, so that no script sends to an address that the user did not choose. */
export function proposeMessages(
  subject: string,
  services: readonly DiscoveredService[],
  hasForwardMailbox: boolean,
): Proposal[] {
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
    untrusted: [],
  }
  const byForward: Proposal = {
    ...roundTrip,
    role: 'forward',
    monitor: { name: nameOf('Forward', domain), kind: 'forward', target: { address: testAddress } },
    detail: 'Sends a test message and waits until it is forwarded back. Needs a forwarding rule.',
  }
  const forward = hasForwardMailbox
    ? byForward
    : lacking(byForward, 'forward_mailbox', 'There is no mailbox to forward to yet.')
  if (subject.includes('@')) return [roundTrip, ...proposeMailboxChecks(subject, subject, services), forward]
  const withoutAddress = proposeMailboxChecks(subject, testAddress, services)
    .filter(({ role }) => role === 'mailbox')
    .map((proposal) => lacking(proposal, 'address', 'Needs the address of a mailbox.'))
  return [roundTrip, ...withoutAddress, forward]
}

function proposeMailboxChecks(
  subject: string,
  address: string,
  services: readonly DiscoveredService[],
): Proposal[] {
  const reader =
    bestOf(services.filter(takesPassword), 'imap', 'pop3') ??
    bestOf(services.filter(isUnprovenGuess), 'imap', 'pop3')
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
    untrusted: untrustedAt('target.mailbox', reader),
  }
  if (isUnprovenGuess(reader)) return [lacking({ ...delivery, logins: [] }, 'server', unprovenGuess(reader))]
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
    untrusted: [...delivery.untrusted, ...untrustedAt('target.submission', sender)],
  }
  return [delivery, twoWay]
}
