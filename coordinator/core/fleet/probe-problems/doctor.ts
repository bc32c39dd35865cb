/** What the probe's doctor has reported, as long as that still describes the probe. */
import type { ProbeFact } from '../probe-fact.ts'
import { type ProbeProblem, problem } from './problem.ts'

/** Whether the doctor has yet to see the probe as it is now. */
export const isOutdated = ({ doctor, changed_ms }: ProbeFact): boolean =>
  doctor === undefined || doctor.created_at < changed_ms

export const findingsOf = (probe: ProbeFact) =>
  (probe.state === 'connected' && !isOutdated(probe) ? (probe.doctor?.result?.findings ?? []) : []).map(
    ({ check, kind, found, advice = null }) => ({
      check,
      status: kind,
      text: `${found.charAt(0).toUpperCase()}${found.slice(1)}`.replace(/\.?$/, '.'),
      remedy: advice,
    }),
  )

/** Adds the doctor's faults. A problem that it has looked at is listed once, in its more exact words. */
export function withDoctor(problems: readonly ProbeProblem[], probe: ProbeFact): ProbeProblem[] {
  const unmatched = findingsOf(probe).filter(({ status }) => status === 'fault')
  const worded = problems.map((one): ProbeProblem => {
    const hasSeen = (one.since_ms ?? 0) <= (probe.doctor?.created_at ?? 0)
    const index = unmatched.findIndex(({ check }) => check === one.check)
    const [same] = index < 0 || one.severity === 'note' ? [] : unmatched.splice(index, 1)
    if (same === undefined || !hasSeen) return one
    return { ...one, severity: 'fault', text: same.text, remedy: same.remedy ?? one.remedy }
  })
  const since_ms = probe.doctor?.created_at ?? null
  const others = unmatched.map(({ check, text, remedy }) =>
    problem('doctor', text, { check, since_ms, ...(remedy !== null && { remedy }) }),
  )
  return [...others, ...worded]
}
