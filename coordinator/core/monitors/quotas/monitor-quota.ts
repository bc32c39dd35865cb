/** Whether monitors make a customer's mailbox send or receive more than its provider allows. */

import { senderOf, setupOf } from '../../../../common/monitor-types/kinds.ts'
import { type Account, type Direction, type Quota, quotasOf, tenantQuotas } from './providers.ts'
import { count, exceeded, fittingPeriodS, interval, type Traffic, trafficOf } from './volume.ts'

export type MailboxUse = Traffic & Account

/** `period_s`: the interval that fits; null if a longer one is not enough. */
export type Excess = { quota: Quota; text: string; period_s: number | null }

/** The fields of a target that identify its mail provider. */
export type TargetNames = {
  address?: string | undefined
  host?: string | undefined
  mailbox?: { host?: string | undefined } | undefined
  submission?: { host?: string | undefined } | undefined
}

/** `mx`: the MX hosts of the address, as far as they are known. */
export function mailboxUseOf(
  monitor: Pick<Traffic, 'kind' | 'period_s' | 'vantages'> & { target: TargetNames },
  { mx, routes }: { mx: readonly string[]; routes: number },
): MailboxUse {
  const { kind, period_s, vantages, target } = monitor
  const named = [target.host, target.mailbox?.host, target.submission?.host].flatMap((host) => host ?? [])
  // A smart host is often not at the provider that receives the sender's mail.
  const account = {
    address: target.address ?? '',
    hosts: senderOf(kind) === 'customer' ? named : [...named, ...mx],
  }
  return {
    kind,
    period_s,
    vantages,
    routes,
    is_two_way: target.submission !== undefined,
    forwards: setupOf(kind) === 'forward',
    ...account,
  }
}

const verbs: Record<Direction, string> = { sent: 'send', received: 'receive' }

/** `others`: the monitors that use the same quota, and stay as they are. */
export function mailboxExcess(use: MailboxUse, others: readonly Traffic[] = []): Excess | undefined {
  const mailbox = { name: 'the mailbox', quotas: quotasOf(use) }
  return excessIn('sent', mailbox, use, others) ?? excessIn('received', mailbox, use, others)
}

/** `others`: the monitors of all mailboxes in the Microsoft 365 organization. */
export const tenantExcess = (
  tenant: string,
  use: MailboxUse,
  others: readonly Traffic[],
): Excess | undefined => excessIn('sent', { name: tenant, quotas: tenantQuotas }, use, others)

function excessIn(
  direction: Direction,
  holder: { name: string; quotas: readonly Quota[] },
  use: MailboxUse,
  others: readonly Traffic[],
): Excess | undefined {
  const { scheduled, hourly } = trafficOf(use, direction)
  const ofOthers = others
    .map((other) => trafficOf(other, direction))
    .reduce((sum, other) => sum + other.scheduled + other.hourly, 0)
  const total = scheduled + hourly + ofOthers
  const quota = exceeded(holder.quotas, direction, total)
  if (scheduled === 0 || quota === undefined) return undefined
  const period_s = fittingPeriodS(quota, use.period_s, scheduled, hourly + ofOthers)
  const share = ofOthers > 0 ? `, ${count(ofOthers)} of them for other monitors` : ''
  const remedy =
    period_s === null
      ? 'A longer interval is not enough: use another address, or change the other monitors.'
      : `An interval of ${interval(period_s)} or longer fits.`
  const demand = `${holder.name} has to ${verbs[direction]} ${count(total)} a day${share}`
  return { quota, period_s, text: `${quota.rule}, but ${demand}. ${remedy}` }
}
