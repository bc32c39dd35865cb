/** A probe cannot send through its relay. */

import { has } from '../../../fleet/impairments.ts'
import { cannotReceive, type ProbeFact } from '../../../fleet/probe-fact.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'
import { impairmentSighting } from '../../probe-sighting.ts'
import { hidesItsParts } from './offline.ts'

export const relayProblemOf = ({ abilities }: ProbeFact): string | null => abilities?.relay_problem || null

export const relayFailing = fault<ProbeEvidence>({
  title: 'Probe relay failing',
  advice: "Check the account's password and sending limits. Until then, its test messages do not count.",
  find(evidence) {
    const { probe } = evidence
    const name = `Relay of ${probe.name}`
    // Without an inbox, the relay's self-checks are lost too.
    if (hidesItsParts(evidence) || cannotReceive(probe)) return [{ name, text: null }]
    return has(probe, 'relay_failing') ? [impairmentSighting(evidence, name, 'relay_failing')] : []
  },
})
