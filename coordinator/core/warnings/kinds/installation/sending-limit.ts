/** An account of the operator's slows monitors. One customer can use up what all of them share. */
import type { SlowingLimit } from '../../../monitors/quotas/allowances.ts'
import { usefulPeriodSMax } from '../../../monitors/quotas/sharing-warnings.ts'
import { interval } from '../../../monitors/quotas/volume.ts'
import { several } from '../../../text/numbers.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

export function limitName({ holder, probe_name }: SlowingLimit): string {
  if (holder.kind === 'forward_mailbox') return 'Forward mailbox'
  return `${holder.kind === 'relay_cap' ? 'Relay cap' : 'Mail account'} of ${probe_name ?? 'a probe'}`
}

export const slowingText = ({ monitors, period_s }: SlowingLimit): string =>
  `Its sending limit slows ${several(monitors, 'monitor')} to an interval of up to ${interval(period_s)}`

/**
 * With one customer, whoever added the monitor has read this in the form. A relay cap is for each customer.
 */
const isNews = ({ holder, has_customers, period_s }: SlowingLimit): boolean =>
  period_s > usefulPeriodSMax || (has_customers && holder.kind !== 'relay_cap')

export const limitSlows = fault<InstallationEvidence>({
  title: 'Sending limit slows monitors',
  advice: 'Use an account with a higher limit, or lengthen the intervals that were set by hand.',
  find: ({ slowing_limits = [] }) =>
    slowing_limits.filter(isNews).map((limit) => ({
      key: [limit.holder.kind, limit.holder.probe_id].join(' '),
      name: limitName(limit),
      text: `${slowingText(limit)}.`,
      brief: { forms: [slowingText(limit), 'Its sending limit slows monitors'] },
    })),
})
