/** A probe cannot send through its relay. */
import type { ProbeFact } from '../../../fleet/probe-fact.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'
import { cannotReceive } from './inbox.ts'
import { absenceOf, unlessDrained } from './offline.ts'

export const relayProblemOf = ({ abilities }: ProbeFact): string | null => abilities?.relay_problem || null

export const relayFailing = fault<ProbeEvidence>({
  title: 'Probe relay failing',
  advice: "Check the account's password and sending limits. Until then, its test messages do not count.",
  find(evidence) {
    const { probe } = evidence
    const name = `Relay of ${probe.name}`
    // Without an inbox, the relay's self-checks are lost too.
    if (absenceOf(evidence) !== null || cannotReceive(probe)) return [{ name, text: null }]
    const problem = relayProblemOf(probe)
    return problem === null ? [] : [{ name, text: unlessDrained(probe, problem) }]
  },
})
