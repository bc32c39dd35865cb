/** How the probe should send test messages, and whether replies reach it. */

import { submissionBlocked } from '../../../../common/wire/doctor.ts'
import { ago } from '../../operations/readiness/item.ts'
import { has, ofInbox } from '../impairments.ts'
import { findingsOf } from '../probe-problems/doctor.ts'
import { incomingOf } from '../probe-problems/mail.ts'
import { type CheckFacts, note, ok, type ProbeCheck } from './facts.ts'

export type MailMethod = 'inbox' | 'relay'

/** Null while nothing is known about its port 25. */
export function recommendMail(facts: CheckFacts): MailMethod | null {
  const tried = facts.doctor?.result?.port_25 ?? 'unknown'
  const known = has(facts, 'port_25_blocked') ? 'blocked' : (facts.health?.abilities?.port_25 ?? 'unknown')
  return ({ open: 'inbox', blocked: 'relay', unknown: null } as const)[tried === 'unknown' ? known : tried]
}

/** The doctor's finding that no port for sending is open. */
export const blockedSubmissionOf = (facts: CheckFacts) =>
  findingsOf(facts).find(({ check }) => check === submissionBlocked)

const recommendations = {
  inbox: 'Its port 25 is open, so give it its own inbox. That also tests each MX of a domain.',
  relay: 'Its port 25 is blocked, so give it a mail account, at a provider that no other probe uses.',
  unknown: 'Give it its own inbox if its port 25 is open in both directions, or else a mail account.',
}

/** What works, or is not known yet. What does not work is among the probe's problems. */
export function checkMail(facts: CheckFacts): ProbeCheck[] {
  const { return_address: address, health, reach, now_ms } = facts
  const blocked = blockedSubmissionOf(facts)
  if (address === null && blocked !== undefined) return [note('mail', blocked.text, blocked.remedy)]
  if (address === null)
    return [note('mail', 'It sends no test messages.', recommendations[recommendMail(facts) ?? 'unknown'])]
  if (!health?.inbox_ok || has(facts, ...ofInbox)) return []
  if (health.inbox_source?.kind === 'mailbox') return [ok('inbox', `It reads the mailbox of ${address}.`)]
  if (health.traffic === undefined) return []
  const { session, mail_ms } = incomingOf(facts)
  if (session === 'accepted') return [ok('inbox', `${reach?.from} reaches its inbox ${address}.`)]
  return mail_ms === null
    ? [note('inbox', `No mail has reached ${address} yet.`, 'It needs incoming port 25 to be open.')]
    : [ok('inbox', `Mail reached ${address} ${ago(mail_ms, now_ms)}.`)]
}
