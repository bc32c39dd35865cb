/** How the probe should send test messages, and whether replies reach it. */
import { impairmentText, remedies } from '../fleet/impairment-text.ts'
import { has, ofInbox } from '../fleet/impairments.ts'
import { ago } from '../readiness/item.ts'
import { type CheckFacts, fault, note, ok, type ProbeCheck } from './facts.ts'

export type MailMethod = 'inbox' | 'relay'

/** Null while nothing is known about its port 25. */
export function recommendMail(facts: CheckFacts): MailMethod | null {
  const tried = facts.doctor?.result?.port_25 ?? 'unknown'
  const known = has(facts, 'port_25_blocked') ? 'blocked' : (facts.health?.abilities?.port_25 ?? 'unknown')
  return ({ open: 'inbox', blocked: 'relay', unknown: null } as const)[tried === 'unknown' ? known : tried]
}

const recommendations = {
  inbox: 'Its port 25 is open, so give it its own inbox. That also tests each MX of a domain.',
  relay: 'Its port 25 is blocked, so give it a mail account, at a provider that no other probe uses.',
  unknown: 'Give it its own inbox if its port 25 is open in both directions, or else a mail account.',
}

/** A new return address that its host sets. Until that is certified, the probe reports a failing inbox. */
export const awaitedAddress = ({ health }: CheckFacts): string | null =>
  health?.mail?.source === 'host' ? health.mail.wanted_address : null

export function checkMail(facts: CheckFacts): ProbeCheck[] {
  const awaited = awaitedAddress(facts)
  if (awaited !== null)
    return [
      fault('mail', `Its host sets a new return address, ${awaited}.`, 'Accept it under Test messages.'),
    ]
  // With a working inbox, the problem is with the settings that should replace it.
  const problem = facts.health?.inbox_ok && facts.health.mail?.problem
  if (problem) return [fault('mail', problem, 'Repair that, or change the settings under Test messages.')]
  return checkInbox(facts)
}

function checkInbox(facts: CheckFacts): ProbeCheck[] {
  const { return_address, health } = facts
  if (return_address === null)
    return [note('mail', 'It sends no test messages.', recommendations[recommendMail(facts) ?? 'unknown'])]
  if (health === null || has(facts, ...ofInbox)) return []
  // The operator is looking now, so this does not wait until it has lasted and become an impairment.
  if (!health.inbox_ok)
    return [fault('inbox', impairmentText('inbox_failing', health), remedies.inbox_failing)]
  if (health.inbox_source?.kind === 'mailbox')
    return [ok('inbox', `It reads the mailbox of ${return_address}.`)]
  return health.traffic === undefined ? [] : [checkIncoming(facts)]
}

const openThePort = "Check its DNS records, and open incoming port 25 in the provider's firewall."

/** Only mail or a session from outside shows that a listener can be reached. The newer of them counts. */
function checkIncoming(facts: CheckFacts): ProbeCheck {
  const { return_address: address, health, reach, now_ms } = facts
  const agoS = health?.traffic?.mail_ago_s ?? null
  const mailMs = agoS === null ? 0 : facts.health_ms - agoS * 1000
  const session = reach !== undefined && reach.created_at > mailMs ? reach.result?.outcome : undefined
  if (session === 'accepted') return ok('inbox', `${reach?.from} reaches its inbox ${address}.`)
  if (session === 'silent')
    return fault('inbox', `${reach?.from} gets no connection to its incoming port 25.`, openThePort)
  if (session === 'rejected')
    return fault('inbox', `The server in its MX record rejects ${address}.`, 'Point the record to the probe.')
  const hasMail = mailMs > facts.return_address_since_ms
  const byPeers = health?.peer_checks?.inbox
  if (byPeers === 'stopped' || (byPeers === 'unanswered' && !hasMail))
    return fault('inbox', `No reply from another probe has reached ${address}.`, openThePort)
  return hasMail
    ? ok('inbox', `Mail reached ${address} ${ago(mailMs, now_ms)}.`)
    : note('inbox', `No mail has reached ${address} yet.`, 'It needs incoming port 25 to be open.')
}
