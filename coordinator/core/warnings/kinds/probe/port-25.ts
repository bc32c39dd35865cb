/** A probe needs outgoing port 25, and its peers show that it is blocked. */
import { has } from '../../../fleet/impairments.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'
import { impairmentSighting, lossesBy } from '../../probe-sighting.ts'
import { hidesItsParts } from './offline.ts'

export const port25Blocked = fault<ProbeEvidence>({
  title: 'Probe port 25 blocked',
  advice: "Check the firewalls of the probe's host and of its hosting provider.",
  find(evidence) {
    const { probe, misses_port_25 } = evidence
    const name = `Port 25 of ${probe.name}`
    if (hidesItsParts(evidence)) return [{ name, text: null }]
    const sendsDirectly = probe.return_domain !== null && !probe.abilities?.relay
    const isNeeded = (sendsDirectly && misses_port_25) || lossesBy(evidence, 'port_25_blocked').length > 0
    return has(probe, 'port_25_blocked') && isNeeded
      ? [impairmentSighting(evidence, name, 'port_25_blocked')]
      : []
  },
})
