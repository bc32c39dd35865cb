/** What a monitor still needs before it can use the locations that were added after it. */

import type { TestPlan } from '../../../common/wire/assignment.ts'
import { type FailureDomain, independentLocations } from '../evaluation/failure-domain.ts'
import { affordableLocations } from '../monitors/quotas/budget.ts'
import { canRun, type Fitness } from './can-run.ts'

export type RolloutLocation = FailureDomain &
  Fitness & {
    probe_id: string
    name: string
    /** A test of the monitor has passed from there. */
    passed: boolean
    /** The responder is not known to answer it (core/evaluation/counting.ts). */
    unanswered: boolean
    last_outcome: string | null
  }

export type RolloutMonitor = Pick<TestPlan, 'kind' | 'target'> & {
  accept_echo?: boolean
  daily_budget?: number | null
  quorum: number
  vantages_max: number
  locations: readonly RolloutLocation[]
}

export type RolloutStep = {
  /** The return domains to add to its responder. */
  missing_domains: string[]
  /** The locations from which a test has yet to pass. */
  waiting_for: RolloutLocation[]
  /** The number of locations to offer for a quorum of two. Null if impossible or already in use. */
  vantages: number | null
}

export const rolloutQuorum = 2
/** One more than the quorum, so that an outage is still confirmed while a probe is offline. */
const locationsWanted = 3

/**
 * A quorum is offered only after tests have passed from two independent locations. A firewall or a private
 * address could keep the new ones out, and the monitor would then never confirm an outage.
 */
export function nextStep(monitor: RolloutMonitor): RolloutStep {
  const able = monitor.locations.filter((probe) => canRun(probe, monitor) === 'yes')
  const unanswered = able.filter((location) => location.unanswered)
  // A forward lacks addresses instead, which the monitor itself names.
  const unknown = monitor.accept_echo ? [] : unanswered
  const missing_domains = [...new Set(unknown.map(({ return_domain }) => return_domain))].sort()
  const locationsMax = affordableLocations(monitor.daily_budget ?? null, monitor.vantages_max)
  const couldGrow = monitor.quorum < rolloutQuorum && locationsMax >= rolloutQuorum && isQuorum(able)
  if (!couldGrow) return { missing_domains, waiting_for: unanswered, vantages: null }
  const isReady = unanswered.length === 0 && isQuorum(able.filter(({ passed }) => passed))
  return {
    missing_domains,
    waiting_for: able.filter(({ passed }) => !passed),
    vantages: isReady ? Math.min(locationsWanted, locationsMax, able.length) : null,
  }
}

const isQuorum = (locations: readonly RolloutLocation[]): boolean =>
  new Set(independentLocations(locations)).size >= rolloutQuorum
