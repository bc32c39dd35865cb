/** Two processes connect as the same probe, as after its machine was cloned. */
import { has } from '../../../fleet/impairments.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'
import { impairmentSighting } from '../../probe-sighting.ts'

export const probeDuplicate = fault<ProbeEvidence>({
  title: 'Probe runs twice',
  advice: 'Look for a copy of its machine or its DATA_DIR. If you find none, enroll the probe again.',
  // Short, because finding it has taken two takeovers already.
  opensAfterMs: 30_000,
  find: (evidence) =>
    has(evidence.probe, 'runs_twice')
      ? [impairmentSighting(evidence, `Probe ${evidence.probe.name}`, 'runs_twice')]
      : [],
})
