/** Why a connected probe cannot send test messages, or receive the replies. */

import { builtInProbeId } from '../../operations/built-in.ts'
import { lacksPort25 } from '../can-run.ts'
import { has, impairmentAmong, ofInbox } from '../impairments.ts'
import type { ProbeFact } from '../probe-fact.ts'
import { impaired } from './impaired.ts'
import { type ProbeProblem, problem } from './problem.ts'

export function mailProblemsOf(probe: ProbeFact): ProbeProblem[] {
  const inbox = probe.return_domain === null ? undefined : inboxImpairment(probe)
  // Without an inbox, the relay's self-checks are lost too.
  const relay =
    inbox === undefined && has(probe, 'relay_failing') ? impaired('relay_failing', probe) : undefined
  const account = [inbox, relay].map((one) => one && withRemedyOfBuiltIn(one, probe))
  const incoming = inbox === undefined ? unreachedInbox(probe) : undefined
  const found = [...account, incoming, unusedSettings(probe, inbox), blockedPort(probe)]
  return found.filter((one) => one !== undefined)
}

/** A new return address that its host sets. Until that is certified, the probe reports a failing inbox. */
const awaitedAddress = ({ health }: ProbeFact): string | null =>
  health?.mail?.source === 'host' ? health.mail.wanted_address : null

function inboxImpairment(probe: ProbeFact): ProbeProblem | undefined {
  const code = impairmentAmong(probe, ofInbox)
  if (code === undefined) return undefined
  const found = impaired(code, probe)
  return code === 'inbox_failing' ? { ...found, ...newAddressWords(probe) } : found
}

function newAddressWords(probe: ProbeFact) {
  const awaited = awaitedAddress(probe)
  if (awaited === null) return undefined
  const text = `Its host sets a new return address, ${awaited}.`
  const remedy = "Accept it under Test messages on the probe's page."
  return {
    check: 'mail',
    text,
    remedy,
    brief: { forms: ['Its host sets a new return address'], notes: [remedy] },
  }
}

/** With a working inbox, the problem is with the settings that should replace it. */
function unusedSettings(probe: ProbeFact, inbox: ProbeProblem | undefined): ProbeProblem | undefined {
  const words = newAddressWords(probe)
  if (words !== undefined)
    return inbox?.code === 'inbox_failing' ? undefined : problem('mail_settings', words.text, words)
  const text = probe.health?.inbox_ok && probe.health.mail?.problem
  return text ? problem('mail_settings', text) : undefined
}

const withRemedyOfBuiltIn = (found: ProbeProblem, { id }: ProbeFact): ProbeProblem =>
  id === builtInProbeId && (found.code === 'inbox_failing' || found.code === 'relay_failing')
    ? { ...found, remedy: `${found.remedy} Test it under Settings > Account for test messages.` }
    : found

/** Many hosts block port 25. That matters to a probe that sends by it, or whose monitors have missed it. */
function blockedPort(probe: ProbeFact): ProbeProblem | undefined {
  if (!lacksPort25(probe)) return undefined
  const found = has(probe, 'port_25_blocked')
    ? impaired('port_25_blocked', probe)
    : problem('port_25_silent', 'Its outgoing port 25 times out: the hosting provider probably blocks it.')
  if (probe.return_domain !== null && !probe.abilities?.relay) return found
  return { ...found, severity: 'port_25' in probe.warned_ms ? 'warning' : 'note' }
}

/** Only mail or a session from outside shows that a listener can be reached. The newer of them counts. */
export function incomingOf({ health, health_ms, reach, return_address_since_ms }: ProbeFact) {
  const agoS = health?.traffic?.mail_ago_s ?? null
  const mailMs = agoS === null ? 0 : health_ms - agoS * 1000
  return {
    session: reach !== undefined && reach.created_at > mailMs ? reach.result?.outcome : undefined,
    mail_ms: mailMs > return_address_since_ms ? mailMs : null,
  }
}

function unreachedInbox(probe: ProbeFact): ProbeProblem | undefined {
  const { return_address: address, health, reach } = probe
  const listens = health?.traffic !== undefined && health.inbox_source?.kind !== 'mailbox'
  if (address === null || !listens || newAddressWords(probe)) return undefined
  const { session, mail_ms } = incomingOf(probe)
  if (session === 'accepted') return undefined
  if (session === 'silent')
    return problem('inbox_unreached', `${reach?.from} gets no connection to its incoming port 25.`)
  if (session === 'rejected')
    return problem('inbox_unreached', `The server in its MX record rejects ${address}.`, {
      remedy: 'Point the record to the probe.',
    })
  const byPeers = health.peer_checks?.inbox
  return byPeers === 'stopped' || (byPeers === 'unanswered' && mail_ms === null)
    ? problem('inbox_unreached', `No reply from another probe has reached ${address}.`)
    : undefined
}
