/** A probe's health in one word, with the problems that are its reasons. */
import type { ProbeFact, Surroundings } from '../probe-fact.ts'
import { problemsOf } from '../probe-problems/list.ts'
import type { ProbeProblem } from '../probe-problems/problem.ts'
import type { ProbeStatus } from '../probe-status.ts'

type Health = { status: ProbeStatus; reasons: ProbeProblem[] }

export function probeStatusOf(probe: ProbeFact, around: Surroundings): Health {
  const reasons = problemsOf(probe, around).filter(({ severity }) => severity !== 'note')
  const [worst] = reasons
  if (reasons.some(({ code }) => code === 'stopped')) return { status: 'offline', reasons }
  if (probe.state === 'pending') return { status: 'pending', reasons }
  if (probe.drained) return { status: 'drained', reasons }
  if (probe.state === 'lost') return { status: 'offline', reasons }
  if (worst === undefined) return { status: 'healthy', reasons }
  return { status: worst.severity === 'fault' ? 'faulty' : 'degraded', reasons }
}

export function sendingOf({
  state,
  return_address,
  abilities,
}: ProbeFact): 'direct' | 'relay' | 'none' | null {
  if (state === 'pending') return null
  if (return_address === null) return 'none'
  return abilities?.relay ? 'relay' : 'direct'
}
