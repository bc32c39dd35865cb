/** A probe cannot receive replies. */
import type { ProbeFact } from '../../../fleet/probe-fact.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'
import { absenceOf, unlessDrained } from './offline.ts'

export const cannotReceive = ({ inbox_ok, return_domain }: ProbeFact): boolean =>
  !inbox_ok && return_domain !== null

export const inboxFailing = fault<ProbeEvidence>({
  title: 'Probe inbox failing',
  advice: "Check the probe's return mailbox or SMTP listener. Until then, its round trips do not count.",
  find(evidence) {
    const { probe } = evidence
    const name = `Inbox of ${probe.name}`
    if (absenceOf(evidence) !== null) return [{ name, text: null }]
    const text = `It cannot receive mail${probe.inbox_detail === '' ? '.' : `: ${probe.inbox_detail}`}`
    return cannotReceive(probe) ? [{ name, text: unlessDrained(probe, text) }] : []
  },
})
