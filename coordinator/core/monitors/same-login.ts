/** Several monitors often log in with one password, which is then corrected in all of them at once. */
import { protectsLess } from '../../../common/dialogue/tls-policy.ts'
import { accessOf, type MonitorTarget } from '../../../common/wire/assignment.ts'
import { domainOfTarget } from '../evaluation/contradiction.ts'
import { several } from '../text/numbers.ts'
import type { SettingWarning } from './setting-warnings.ts'

/**
 * For two targets with the same login. A name like `scout` may be another account at another provider, which
 * keeps its password when this one changes.
 */
export function isSameAccount(target: MonitorTarget, other: MonitorTarget): boolean {
  const own = accessOf(target)
  const its = accessOf(other)
  const isNear = domainOfTarget({ host: own.host ?? '' }) === domainOfTarget({ host: its.host ?? '' })
  return (isNear || own.auth?.user.includes('@') === true) && !protectsLess(its, own)
}

const namedMax = 3

export function previousLoginWarnings(monitors: readonly { name: string }[]): SettingWarning[] {
  if (monitors.length === 0) return []
  const names = monitors.slice(0, namedMax).map(({ name }) => name)
  const more =
    monitors.length > namedMax ? ` and ${several(monitors.length - namedMax, 'other monitor')}` : ''
  const text = `The previous login is still used by ${names.join(', ')}${more}.`
  return [{ code: 'same_login', text, period_s: null }]
}
