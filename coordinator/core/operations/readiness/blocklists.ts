/** Blocklists that keep failing. Only the operator can fix that, so customers get no warning. */
import { problems } from '../../../../common/deliverability/problems.ts'
import type { Tally } from '../../domains/tally.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

export const failuresMin = 3

/** For each of the zones that no location can use, why not. */
export const unusableLists = (zones: readonly string[], tallies: readonly Tally[]): string[] =>
  zones.flatMap((zone) => {
    const seen = tallies
      .filter(({ subject }) => subject.endsWith(` ${zone}`))
      .flatMap(({ observations }) => observations)
    const failure = seen.find(({ code, count }) => code === 'blocklist_unusable' && count >= failuresMin)
    if (failure === undefined) return []
    return seen.some(({ status, at_ms }) => status !== 'unknown' && at_ms >= failure.since_ms)
      ? []
      : failure.detail
  })

export function blocklists({ unusable_blocklists: reasons }: ReadinessFacts): ReadinessItem | null {
  if (reasons.length === 0) return null
  const { impact, fix } = problems.blocklist_unusable
  return item('blocklists', 'warning', reasons.join(' '), {
    consequence: impact,
    steps: [step(fix)],
  })
}
