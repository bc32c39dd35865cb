/** A reference server replies to no probe that works. */
import { cannotReceive, cannotSend } from '../../../fleet/probe-fact.ts'
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

export const referenceSilent = fault<InstallationEvidence>({
  title: 'Reference server silent',
  advice: 'Check that the server runs, and read its responder.log.',
  find: ({ references, probes }) =>
    references.flatMap(({ address }) => {
      const newest = probes
        .filter((probe) => probe.state === 'connected' && !cannotReceive(probe) && !cannotSend(probe))
        .flatMap(({ selfChecks }) => selfChecks.filter(({ reference }) => reference === address).slice(0, 2))
      if (newest.some(({ returned }) => returned)) return []
      const text = newest.length < 2 ? null : 'It replies to no probe.'
      return {
        key: address,
        name: `Reference server ${address}`,
        text,
        brief: { forms: ['It replies to no probe'] },
      }
    }),
})
