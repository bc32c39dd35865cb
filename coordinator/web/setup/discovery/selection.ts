/** Turns the selected proposals and the user's input into monitors. Pure. */

import { isService } from '../../../../common/monitor-types/kinds.ts'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import { type RestartTolerance, restartTolerance } from '../../../core/monitors/restart-tolerance.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Discovery, Monitor, Proposal } from '../../api/resources.ts'
import { valueAt, withValue } from '../../forms/values.ts'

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
  preset: Preset
  /** The interval for monitors that send messages. Set when the default would exceed a quota. */
  periodS?: number | undefined
}

export type NewMonitor = Pick<Proposal['monitor'], 'name' | 'kind' | 'target'> &
  RestartTolerance & {
    period_s?: number
    preset?: Preset
  }

export const domainOf = ({ subject }: Pick<Discovery, 'subject'>): string =>
  inUnicode(subject.slice(subject.lastIndexOf('@') + 1))

export const firstInput = (discovery: Pick<Discovery, 'subject'>): Omit<Selection, 'ticked'> => ({
  preset: 'quick',
  password: '',
  testAddress: `scout@${domainOf(discovery)}`,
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

/** The user can supply anything else that a proposal needs. */
export const isPossible = (
  proposal: Proposal,
  may: { mayAddAccount: boolean; isOperator: boolean },
): boolean =>
  (may.mayAddAccount || !lacksAccount(proposal)) &&
  (may.isOperator || !proposal.needs.includes('forward_mailbox'))

/** The domain is watched even if its servers are down just now. */
export const isPreselected = ({ role, recommended, status }: Proposal): boolean =>
  recommended || (role === 'domain' && status !== 'private')

/** The places in a monitor that have a server with its own TLS options. */
const serverFields = ['target', 'target.mailbox', 'target.submission']
const unverifiedIn = ({ monitor }: Proposal): string[] =>
  serverFields.filter((field) => valueAt(monitor, `${field}.verify_tls`) === false)
export const isUnverified = (proposal: Proposal): boolean => unverifiedIn(proposal).length > 0

export const userOf = ({ user, mailboxAddress = '' }: Selection): string => user ?? mailboxAddress

export function monitorsOf(selection: Selection): NewMonitor[] {
  const { ticked, preset, periodS } = selection
  return ticked.map((proposal) => {
    const { name, kind, target } = proposal.monitor
    const filled = typedFields(proposal, selection).reduce<unknown>(
      (all, [field, value]) => withValue(all, field, value),
      { target },
    )
    const timing = !isService(kind) && { preset, ...(periodS !== undefined && { period_s: periodS }) }
    return { name, kind, target: (filled as NewMonitor).target, ...restartTolerance(kind), ...timing }
  })
}

/** What the user's input sets in a proposed monitor. Undefined removes a field. */
function typedFields(proposal: Proposal, selection: Selection): [string, unknown][] {
  const { password, testAddress, mailboxAddress, oauth, ca = '' } = selection
  const login = { user: userOf(selection), password }
  const fields: [string, unknown][] =
    password === '' ? [] : proposal.logins.map(({ field }) => [field, login])
  if (hasTestAddress(proposal)) fields.push(['target.address', testAddress])
  if (lacksAddress(proposal)) fields.push(['target.address', mailboxAddress])
  if (needsOAuth(proposal)) fields.push(['target.mailbox.auth', { user: mailboxAddress, oauth }])
  if (ca.trim() !== '')
    for (const server of unverifiedIn(proposal))
      fields.push([`${server}.ca`, ca], [`${server}.verify_tls`, undefined])
  return fields
}

/** What the user must fix about the service checks. */
export function serversError(selection: Selection): string | undefined {
  const { ticked, password } = selection
  if (password !== '' && userOf(selection).trim() === '' && passwordHosts(ticked).length > 0)
    return 'Enter the user name, or leave the password empty.'
  return undefined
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
export function passwordHosts(ticked: readonly Proposal[], ca = ''): string[] {
  const hosts = ticked
    .flatMap(({ logins }) => logins)
    .map(({ host, port, verified }) => {
      const ascii = inUnicode(host) === host ? '' : ` (${host})`
      const remark = verified || ca.trim() !== '' ? '' : ', certificate not verified'
      return `${inUnicode(host)}${ascii}, port ${port}${remark}`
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
