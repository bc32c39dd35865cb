import type { ProbeFact } from '../fleet/probe-fact.ts'
import { withFacts } from '../operations/partial-facts.ts'
import type { ProbeEvidence } from '../warnings/evidence.ts'
import type { Kind } from '../warnings/kind.ts'
import type { ReadinessFacts } from './facts.ts'

/** The probes that show a kind's condition now, whether or not its warning is open or muted. */
export const probesWith = (kind: Kind<object, ProbeEvidence>, facts: ReadinessFacts): ProbeFact[] =>
  facts.probes.filter((probe) => kind.observe(withFacts(facts, { probe })).length > 0)

export const byName = (a: ProbeFact, b: ProbeFact): number => a.name.localeCompare(b.name)
