/** A probe runs no tests: it is offline or has stopped, or its disk or its clock prevents them. */

import { disabling, has, impairmentAmong } from '../../../fleet/impairments.ts'
import type { ProbeFact } from '../../../fleet/probe-fact.ts'
import { type BuiltInStatus, builtInProbeId } from '../../../operations/built-in.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'
import { impairmentSighting, lossesBy, sighting } from '../../probe-sighting.ts'

export const isOffline = ({ state }: ProbeFact): boolean => state === 'lost'

export const stoppedText = (status: BuiltInStatus | null): string | null =>
  status?.state === 'failed' ? `It has stopped: ${status.problem}` : null

const stopOf = ({ probe, built_in }: ProbeEvidence): string | null =>
  probe.id === builtInProbeId ? stoppedText(built_in) : null

/** Nothing can be told about its inbox, relay or port, because the whole probe has a fault. */
export const hidesItsParts = (evidence: ProbeEvidence): boolean =>
  stopOf(evidence) !== null || isOffline(evidence.probe) || has(evidence.probe, ...disabling, 'runs_twice')

export const probeOffline = fault<ProbeEvidence>({
  title: 'Probe not testing',
  advice: "Check the probe's host, its process and its log. Retire it if it is no longer needed.",
  find(evidence) {
    const { probe } = evidence
    const name = `Probe ${probe.name}`
    const losses = lossesBy(evidence, 'offline', ...disabling)
    const stop = stopOf(evidence)
    if (stop !== null) {
      const brief = { forms: ['It has stopped'], quote: evidence.built_in?.problem ?? null }
      return [sighting(evidence, name, { quoting: stop, brief }, losses)]
    }
    const code = impairmentAmong(probe, disabling)
    if (code !== undefined) return [impairmentSighting(evidence, name, code, losses)]
    return isOffline(probe) ? [sighting(evidence, name, { reason: 'It is offline.' }, losses)] : []
  },
})
