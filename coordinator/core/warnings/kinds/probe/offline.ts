/** A probe is offline, or the built-in one has stopped. */
import type { ProbeFact } from '../../../fleet/probe-fact.ts'
import { type BuiltInStatus, builtInProbeId } from '../../../operations/built-in.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

export const isOffline = ({ state }: ProbeFact): boolean => state === 'lost'

export const stoppedText = (status: BuiltInStatus | null): string | null =>
  status?.state === 'failed' ? `It has stopped: ${status.problem}` : null

/** Null if the probe runs. */
export function absenceOf({ probe, built_in }: ProbeEvidence): string | null {
  const stopped = probe.id === builtInProbeId ? stoppedText(built_in) : null
  return stopped ?? (isOffline(probe) ? 'It is offline.' : null)
}

/** A drain opens no fault, and ends none that the operator already knows of. */
export const unlessDrained = ({ drained }: ProbeFact, text: string): string | null => (drained ? null : text)

export const probeOffline = fault<ProbeEvidence>({
  title: 'Probe offline',
  advice: "Check the probe's host, its process and its log. Retire it if it is no longer needed.",
  find(evidence) {
    const { probe } = evidence
    const text = absenceOf(evidence)
    return text === null ? [] : [{ name: `Probe ${probe.name}`, text: unlessDrained(probe, text) }]
  },
})
