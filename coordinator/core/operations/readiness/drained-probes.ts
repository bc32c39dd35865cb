/** What is wrong only because a drained probe is away is still shown, but not as a warning or failure. */

import type { ProbeFact } from '../../fleet/probe-fact.ts'
import { builtInProbeId } from '../built-in.ts'
import { isRead, withFacts } from '../partial-facts.ts'
import type { ReadinessFacts } from './facts.ts'
import { type ReadinessItem, severity } from './item.ts'
import { names } from './probes.ts'

export function excusingDrains(
  evaluate: (facts: ReadinessFacts) => ReadinessItem | null,
  facts: ReadinessFacts,
): ReadinessItem | null {
  const found = evaluate(facts)
  const drained = isRead(facts, 'probes') ? facts.probes.filter((probe) => probe.drained) : []
  if (found === null || drained.length === 0) return found
  const status = evaluate(afterService(facts))?.status ?? 'ok'
  if (severity[status] >= severity[found.status]) return found
  const finding = `${found.finding} Out of service: ${names(drained)}.`
  return status === 'ok'
    ? { ...found, status, finding, suggestion: true, steps: [] }
    : { ...found, status, finding }
}

/** The facts as they will be once the drained probes work again. */
function afterService(facts: ReadinessFacts): ReadinessFacts {
  const isBuiltInDrained = facts.probes.some(({ id, drained }) => drained && id === builtInProbeId)
  const served = withFacts(facts, {
    probes: facts.probes.map((probe) => (probe.drained ? working(probe) : probe)),
  })
  return isBuiltInDrained && facts.built_in?.state === 'failed'
    ? withFacts(served, { built_in: { state: 'running', problem: null } as const })
    : served
}

const working = (probe: ProbeFact): ProbeFact => ({
  ...probe,
  state: 'connected',
  impairments: [],
  clock_offset_ms: null,
  doctor: undefined,
  warned_ms: {},
  abilities: probe.abilities && { ...probe.abilities, relay_problem: null },
})
