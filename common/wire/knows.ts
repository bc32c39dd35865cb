/**
 * What the other side understands, by its version. Documents are read strictly: a probe refuses a whole page
 * of orders for one plan that it does not know.
 */

import { isAddressLiteral } from '../mail/headers.ts'
import { monitorTypes } from '../monitor-types/kinds.ts'
import { needsVersion03 } from './abilities.ts'
import { isOfKind, type TestPlan } from './assignment.ts'

const isFrom = (version: string | undefined, [major, minor]: readonly [number, number]): boolean => {
  const [, itsMajor = 0, itsMinor = 0] = (/^(\d+)\.(\d+)/.exec(version ?? '') ?? []).map(Number)
  return itsMajor > major || (itsMajor === major && itsMinor >= minor)
}

/**
 * Those are `reached` of results, `filed_as_junk`, `certificate` and `mailbox_wait_ms` of their detail,
 * `version` of the welcome, and the frame `job_progress`.
 */
export const knowsMembersOf02 = (version: string | undefined): boolean => isFrom(version, [0, 2])

/** Whether a coordinator of this version gives out passwords: it knows the frame `want_secrets`. */
export const knowsSecrets = (version: string | undefined): boolean => isFrom(version, [0, 2])

/** Whether a probe of this version accepts `capabilities` in the challenge. Later additions use those. */
export const knowsCapabilities = (version: string | undefined): boolean => isFrom(version, [0, 3])

/** Whether a probe of this version can carry out the plan. */
export function knowsPlan(version: string | undefined, plan: Pick<TestPlan, 'kind' | 'target'>): boolean {
  if (!isFrom(version, monitorTypes[plan.kind].since)) return false
  if (needsVersion03(plan.target)) return knowsCapabilities(version)
  return isFrom(version, [0, 2]) || !(isOfKind(plan, 'roundtrip') && isAddressLiteral(plan.target.address))
}
