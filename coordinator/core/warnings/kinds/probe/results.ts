/** A connected probe costs monitors their quorum, and no other fault says why. */

import { isRejectedWidely } from '../../../evaluation/verdict.ts'
import { has } from '../../../fleet/impairments.ts'
import { cannotReceive } from '../../../fleet/probe-fact.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'
import { overdueLosses, sighting } from '../../probe-sighting.ts'
import { hidesItsParts } from './offline.ts'
import { port25Blocked } from './port-25.ts'

export const resultsMissing = fault<ProbeEvidence>({
  title: 'Probe without usable results',
  advice: "Read the probe's log, and its results on the monitors that have fewer locations.",
  find(evidence) {
    const { probe, missing_results } = evidence
    const name = `Results of ${probe.name}`
    if (hidesItsParts(evidence)) return [{ name, text: null }]
    if (!missing_results?.has(probe.id)) return []
    const losses = overdueLosses(evidence)
    const isExplained =
      cannotReceive(probe) ||
      has(probe, 'relay_failing') ||
      port25Blocked.observe(evidence).length > 0 ||
      isRejectedWidely(probe)
    if (isExplained || losses.length === 0) return [{ name, text: null }]
    return [sighting(evidence, name, { reason: 'It is connected, but has no usable results.' }, losses)]
  },
})
