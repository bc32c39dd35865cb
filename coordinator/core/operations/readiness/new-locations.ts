/** The monitors that a location cannot join (core/fleet/trials.ts). return-domains.ts has the responders. */
import { type TrialGroup, trialText } from '../../fleet/trial-states.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, listed, plural, type ReadinessItem, some, step } from './item.ts'

export const probesOf = (groups: readonly TrialGroup[]): string =>
  listed([...new Set(groups.map(({ probe_name }) => probe_name))])

export const monitorsOf = ({ first, count }: TrialGroup): string =>
  `${plural(count, 'monitor')}: ${some(
    first.map(({ name }) => name),
    count,
  )}`

/** A monitor can be in several groups, so the count is that of the largest or of those that are named. */
export function concernsOf(groups: readonly TrialGroup[]): NonNullable<ReadinessItem['concerns']> {
  const named = new Map(groups.flatMap(({ first }) => first).map((monitor) => [monitor.id, monitor]))
  return {
    count: Math.max(named.size, ...groups.map(({ count }) => count)),
    first: [...named.values()].map(({ id, name }) => ({ kind: 'monitor', id, name })),
  }
}

export const withoutLocation =
  'Such a location has no vote, and cannot replace another. Mailscout tries it again by itself.'

export function newLocations({ trials }: ReadinessFacts): ReadinessItem | null {
  const failed = trials.filter(({ state }) => state !== 'running' && state !== 'no_reply')
  if (failed.length === 0) return null
  return item('new_locations', 'warning', `Some monitors cannot be tested from ${probesOf(failed)}.`, {
    consequence: withoutLocation,
    steps: failed.map((group) =>
      step(`${group.probe_name} has not joined ${monitorsOf(group)}. ${trialText(group.state)}`),
    ),
    concerns: concernsOf(failed),
  })
}
