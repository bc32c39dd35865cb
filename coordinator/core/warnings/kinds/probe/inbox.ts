/** A probe cannot receive replies. */
import { impairmentAmong, ofInbox } from '../../../fleet/impairments.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'
import { impairmentSighting } from '../../probe-sighting.ts'
import { hidesItsParts } from './offline.ts'

export const inboxFailing = fault<ProbeEvidence>({
  title: 'Probe inbox failing',
  advice: "Check the probe's return mailbox or SMTP listener. Until then, its round trips do not count.",
  find(evidence) {
    const { probe } = evidence
    const name = `Inbox of ${probe.name}`
    if (hidesItsParts(evidence)) return [{ name, text: null }]
    const code = impairmentAmong(probe, ofInbox)
    return code && probe.return_domain !== null ? [impairmentSighting(evidence, name, code)] : []
  },
})
