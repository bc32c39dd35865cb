/** Ties the probes' own faults to the fault about the cause that they share. */
import type { InstallationEvidence, TracedFault } from './evidence.ts'
import type { FaultFacts } from './fault.ts'
import type { SharedFacts } from './kinds/installation/shared-cause.ts'
import { isOpen, reconcile } from './reconcile.ts'
import type { Warning } from './warning.ts'

export const factsOfFault = ({ facts }: Pick<Warning, 'facts'>): Partial<FaultFacts> => facts

export function tracedFaults(ofProbes: readonly Warning[]): TracedFault[] {
  return ofProbes.flatMap((warning) => {
    const { id, closed_ms, gone_ms, unobserved_since_ms, notified, since_ms } = warning
    const { trace, covers = false, monitors = 0, dependents, part_of } = factsOfFault(warning)
    if (trace === undefined || (closed_ms ?? gone_ms) !== null) return []
    return {
      id,
      trace: { ...trace, since_ms: trace.since_ms ?? since_ms },
      covers,
      monitors,
      dependents,
      is_seen: unobserved_since_ms === null,
      is_due: isOpen(warning) && (!notified || part_of !== undefined) && warning.muted_ms === null,
    }
  })
}

/** `known`: the shared faults so far. Their kind needs no other evidence. */
export function reconcileShared(
  known: readonly Warning<'installation'>[],
  evidence: Required<Pick<InstallationEvidence, 'now_ms' | 'probe_faults'>>,
  newId: () => string,
): Warning<'installation'>[] {
  const review = (before: readonly Warning<'installation'>[]) =>
    reconcile('installation', before, evidence as InstallationEvidence, newId, ['shared_cause'])
  // The probes that are left of a fault which has just closed may still share one.
  return review(review(known))
}

/** Notes in a probe's fault which shared fault stands for it. A closed one keeps what it had. */
export function withPartOf<W extends Warning>(fault: W, shared: readonly Warning[]): W {
  if (fault.closed_ms !== null) return fault
  const { part_of: _, ...facts } = factsOfFault(fault)
  const whole = shared.find(
    (one) => isOpen(one) && (one.facts as SharedFacts).members.some(({ id }) => id === fault.id),
  )
  return { ...fault, facts: whole === undefined ? facts : { ...facts, part_of: whole.id } }
}
