/** Turns the selected proposals and the user's input into monitors. Pure. */

import { isService } from '../../../../common/monitor-types/kinds.ts'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import { type RestartTolerance, restartTolerance } from '../../../core/monitors/restart-tolerance.ts'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Monitor, Proposal } from '../../api/resources.ts'
import { valueAt, withValue } from '../../forms/values.ts'

export type Selection = {
  ticked: readonly Proposal[]
  user: string
  password: string
  /** Where a round trip sends its test messages. */
  testAddress: string
  preset: Preset
  /** The interval for monitors that send messages. Set when the default would exceed a quota. */
  periodS?: number | undefined
}

export type NewMonitor = Pick<Proposal['monitor'], 'name' | 'kind' | 'target'> &
  RestartTolerance & {
    period_s?: number
    preset?: Preset
  }

export function monitorsOf({
  ticked,
  user,
  password,
  testAddress,
  preset,
  periodS,
}: Selection): NewMonitor[] {
  return ticked.map(({ role, monitor: { name, kind, target }, logins }) => {
    const fields: [string, unknown][] =
      password === '' ? [] : logins.map(({ field }) => [field, { user, password }])
    if (role === 'roundtrip') fields.push(['target.address', testAddress])
    const filled = fields.reduce<unknown>((all, [field, value]) => withValue(all, field, value), { target })
    const timing = !isService(kind) && { preset, ...(periodS !== undefined && { period_s: periodS }) }
    return { name, kind, target: (filled as NewMonitor).target, ...restartTolerance(kind), ...timing }
  })
}

const needsPassword = ({ monitor }: Proposal): boolean => monitor.kind === 'mailbox'

/** What the user must fix before the monitors can be created. */
export function errorOf({ ticked, user, password, testAddress }: Selection): string | undefined {
  if (ticked.length === 0) return 'Tick at least one monitor.'
  if (password === '' && ticked.some(needsPassword)) return 'Enter the password, which mailbox checks need.'
  if (password !== '' && user.trim() === '' && passwordHosts(ticked).length > 0)
    return 'Enter the user name, or leave the password empty.'
  if (!testAddress.includes('@') && ticked.some(({ role }) => role === 'roundtrip'))
    return 'Enter the test address of the round trip.'
  return undefined
}

/** Every server that would get the password. The ASCII form is shown too, to expose look-alike letters. */
export function passwordHosts(ticked: readonly Proposal[]): string[] {
  const hosts = ticked
    .flatMap(({ logins }) => logins)
    .map(({ host, port, verified }) => {
      const ascii = inUnicode(host) === host ? '' : ` (${host})`
      return `${inUnicode(host)}${ascii}, port ${port}${verified ? '' : ', certificate not verified'}`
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
      ['host', 'port', 'address', 'submission.host'].every(
        (name) => valueAt(monitor, `target.${name}`) === valueAt(target, name),
      ),
  )
