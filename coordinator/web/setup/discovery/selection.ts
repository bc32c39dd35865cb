/** Turns the selected proposals and the user's input into monitors. Pure. */

import { isService } from '../../../../common/monitor-types/kinds.ts'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Discovery, Monitor, Proposal } from '../../api/resources.ts'
import { valueAt, withValue } from '../../forms/values.ts'
import { type Trust, trustedCertificate, type UntrustedServer } from './trust.ts'

export type Selection = {
  ticked: readonly Proposal[]
  /** Undefined until the user types one. */
  user?: string
  password: string
  /** Where a round trip or a forward sends its test messages. */
  testAddress: string
  /** For a mailbox check that lacks its address. */
  mailboxAddress?: string
  /** For a mailbox check at Microsoft. */
  oauth?: { tenant: string; client_id: string; client_secret: string }
  /** As PEM, for the servers whose certificates are not trusted. */
  ca?: string
  trusted?: Trust
  /** Undefined leaves the speed to the service level. */
  preset: Preset | undefined
}

export type NewMonitor = Pick<Proposal['monitor'], 'name' | 'kind' | 'target'> & { preset?: Preset }

export const domainOf = ({ subject }: Pick<Discovery, 'subject'>): string =>
  inUnicode(subject.slice(subject.lastIndexOf('@') + 1))

export const addressesOf = (monitors: readonly Pick<Monitor, 'target'>[]): Set<string> =>
  new Set(monitors.map(({ target }) => inUnicode(target.address ?? '').toLowerCase()))

/** An address that is forwarded cannot also be answered by a responder, so each test gets its own. */
function freeAddress(domain: string, monitors: readonly Pick<Monitor, 'target'>[]): string {
  const taken = addressesOf(monitors)
  let address = `scout@${domain}`
  for (let count = 2; taken.has(address); count++) address = `scout${count}@${domain}`
  return address
}

export const firstInput = (
  discovery: Pick<Discovery, 'subject'>,
  monitors: readonly Pick<Monitor, 'target'>[] = [],
): Omit<Selection, 'ticked'> => ({
  preset: 'quick',
  password: '',
  testAddress: freeAddress(domainOf(discovery), monitors),
  mailboxAddress: discovery.subject.includes('@') ? discovery.subject : '',
  oauth: { tenant: domainOf(discovery), client_id: '', client_secret: '' },
})

/** Stays the same when the domain is looked up again. */
export const keyOf = ({ role, monitor: { target } }: Proposal): string =>
  [role, ...['host', 'port', 'tls'].map((name) => valueAt(target, name))].join(' ')

export const isDelivery = ({ monitor }: Proposal): boolean => !isService(monitor.kind)
export const lacksAccount = ({ needs }: Proposal): boolean => needs.includes('mail_account')
export const lacksAddress = ({ needs }: Proposal): boolean => needs.includes('address')
export const needsOAuth = ({ needs }: Proposal): boolean => needs.includes('oauth')
export const needsPassword = (proposal: Proposal): boolean =>
  proposal.monitor.kind === 'mailbox' && !needsOAuth(proposal)

const hasTestAddress = ({ role }: Proposal): boolean => role === 'roundtrip' || role === 'forward'

/** The user can supply anything else that a proposal needs. A server is entered only by hand. */
export const isPossible = (
  proposal: Proposal,
  may: { mayAddAccount: boolean; isOperator: boolean },
): boolean =>
  !proposal.needs.includes('server') &&
  (may.mayAddAccount || !lacksAccount(proposal)) &&
  (may.isOperator || !proposal.needs.includes('forward_mailbox'))

/** The domain is watched even if its servers are down just now. */
export const isPreselected = ({ role, recommended, status }: Proposal): boolean =>
  recommended || (role === 'domain' && status !== 'private')

/** Without one, the monitor fails on that server until it has a valid certificate. */
const caFor = (server: UntrustedServer, { trusted = [], ca = '' }: Selection): string | undefined =>
  trustedCertificate(server, trusted) ?? (ca.trim() === '' ? undefined : ca)

export const userOf = ({ user, mailboxAddress = '' }: Selection): string => user ?? mailboxAddress

export function monitorsOf(selection: Selection): NewMonitor[] {
  const { ticked, preset } = selection
  return ticked.map((proposal) => {
    const { name, kind, target } = proposal.monitor
    const filled = typedFields(proposal, selection).reduce<unknown>(
      (all, [field, value]) => withValue(all, field, value),
      { target },
    )
    return {
      name,
      kind,
      target: (filled as NewMonitor).target,
      ...(!isService(kind) && preset && { preset }),
    }
  })
}

/** What the user's input sets in a proposed monitor. Undefined removes a field. */
function typedFields(proposal: Proposal, selection: Selection): [string, unknown][] {
  const { password, testAddress, mailboxAddress, oauth } = selection
  const login = { user: userOf(selection), password }
  const fields: [string, unknown][] =
    password === '' ? [] : proposal.logins.map(({ field }) => [field, login])
  if (hasTestAddress(proposal)) fields.push(['target.address', testAddress])
  if (lacksAddress(proposal)) fields.push(['target.address', mailboxAddress])
  if (needsOAuth(proposal)) fields.push(['target.mailbox.auth', { user: mailboxAddress, oauth }])
  for (const server of proposal.untrusted) fields.push([server.field, caFor(server, selection)])
  return fields
}

/** What the user must fix about the service checks. */
export function serversError(selection: Selection): string | undefined {
  const { ticked, password } = selection
  if (password !== '' && userOf(selection).trim() === '' && passwordHosts(ticked).length > 0)
    return 'Enter the user name, or leave the password empty.'
  const undecided = ticked
    .flatMap(({ untrusted }) => untrusted)
    .find((server) => server.certificate?.pem && caFor(server, selection) === undefined)
  return undecided && `Trust the certificate of ${inUnicode(undecided.host)}, or paste that of its CA.`
}

/** What the user must fix about the delivery test. */
export function deliveryError(selection: Selection): string | undefined {
  const { ticked, password, testAddress, mailboxAddress = '', oauth } = selection
  if (!testAddress.includes('@') && ticked.some(hasTestAddress)) return 'Enter the test address.'
  if (!mailboxAddress.includes('@') && ticked.some(lacksAddress)) return 'Enter the mailbox address.'
  if (ticked.some(needsOAuth) && Object.values(oauth ?? {}).some((text) => text.trim() === ''))
    return 'Enter the Microsoft 365 application.'
  if (password === '' && ticked.some(needsPassword)) return 'Enter the password.'
  return serversError(selection)
}

/** Every server that would get the password. The ASCII form is shown too, to expose look-alike letters. */
export function passwordHosts(ticked: readonly Proposal[]): string[] {
  const hosts = ticked
    .flatMap(({ logins }) => logins)
    .map(({ host, port }) => {
      const ascii = inUnicode(host) === host ? '' : ` (${host})`
      return `${inUnicode(host)}${ascii}, port ${port}`
    })
  return [...new Set(hosts)]
}

/** Whether one of these monitors already tests the proposal's target. */
export const isMonitored = (
  { monitor: { kind, target } }: Proposal,
  monitors: readonly Pick<Monitor, 'kind'>[],
) =>
  monitors.some(
    (monitor) =>
      monitor.kind === kind &&
      ['domain', 'host', 'port', 'address', 'submission.host'].every(
        (name) => valueAt(monitor, `target.${name}`) === valueAt(target, name),
      ),
  )
