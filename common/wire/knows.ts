/**
 * What the other side supports, by its version. Documents are validated strictly: a probe rejects a whole
 * chunk of assignments if it does not understand one plan.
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
 * The additions of 0.2: `reached` in results; `filed_as_junk`, `certificate` and `mailbox_wait_ms` in their
 * detail; `version` in the welcome; and the frame `job_progress`.
 */
export const knowsFieldsOf02 = (version: string | undefined): boolean => isFrom(version, [0, 2])

/** Whether a coordinator of this version supports the frame `want_secrets`, and so provides passwords. */
export const knowsSecrets = (version: string | undefined): boolean => isFrom(version, [0, 2])

/** Whether a probe of this version accepts `capabilities` in the challenge. Later additions use those. */
export const knowsCapabilities = (version: string | undefined): boolean => isFrom(version, [0, 3])

/** Whether a probe of this version knows `domain` in the target of an SMTP check. */
export const knowsDomainChecks = (version: string | undefined): boolean => isFrom(version, [0, 6])

/** Whether a probe of this version makes its own checks although there are reference servers. */
export const checksBesideReferences = (version: string | undefined): boolean => isFrom(version, [0, 8])

/** Whether a probe of this version says by a code that it has skipped a step of a mail trial. */
export const marksUntestedSteps = (version: string | undefined): boolean => isFrom(version, [0, 8])

/** Whether a probe of this version has `tls_choices`, and accepts a trusted certificate under any name. */
export const knowsTlsChoices = (version: string | undefined): boolean => isFrom(version, [0, 9])

/** Whether a probe of this version can carry out the plan. */
export function knowsPlan(version: string | undefined, plan: Pick<TestPlan, 'kind' | 'target'>): boolean {
  if (!isFrom(version, monitorTypes[plan.kind].since)) return false
  if ('domain' in plan.target) return knowsDomainChecks(version)
  if (needsVersion03(plan.target)) return knowsCapabilities(version)
  return isFrom(version, [0, 2]) || !(isOfKind(plan, 'roundtrip') && isAddressLiteral(plan.target.address))
}
