/** Whether the probes can send test messages. */

import type { ProbeFact } from '../../fleet/probe-fact.ts'
import { builtInProbeId } from '../built-in.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, type ReadinessStep, step, suggestion } from './item.ts'
import { apartFromFaulty, hasInbox, itemOfProblems, problemsFor } from './probe-problems.ts'
import { concerning, connected, names } from './probes.ts'

const id = 'outgoing_mail'

export function outgoingMail(facts: ReadinessFacts): ReadinessItem {
  const online = connected(facts)
  if (online.length === 0) return item(id, 'ok', 'No probe is connected.')
  const unable = online.filter((probe) => !hasInbox(probe))
  const isNeeded = facts.monitors.sending > 0
  const found = problemsFor(id, facts)
  if (found.length > 0) {
    const blocked = found.flatMap(({ probe, problem }) => (problem.check === 'port_25' ? probe : []))
    const canStandIn = (probe: ProbeFact) => hasInbox(probe) && !blocked.includes(probe)
    const steps = relaySteps(blocked.filter(({ abilities }) => !abilities?.relay))
    const listed = itemOfProblems(id, found, facts, { canStandIn, steps })
    // Without a monitor that sends mail, the port is not needed yet.
    if (!isNeeded && blocked.length === found.length) return { ...listed, status: 'ok', suggestion: true }
    return online.some(canStandIn) ? listed : { ...listed, status: 'failing' }
  }
  if (unable.length === 0)
    return item(id, 'ok', apartFromFaulty('Every connected probe can send test messages.', online, facts))
  const who = names(unable)
  const warning = `Without an account for test messages or an inbox, only service checks run: ${who}.`
  const more = { steps: relaySteps(unable), concerns: concerning(unable) }
  return isNeeded && unable.length === online.length
    ? item(id, 'failing', warning, {
        ...more,
        consequence: 'Round trips and mailbox checks do not run.',
      })
    : suggestion(id, warning, {
        ...more,
        consequence: 'Only a test message shows that mail really arrives.',
      })
}

const isBuiltIn = ({ id }: ProbeFact): boolean => id === builtInProbeId

function relaySteps(probes: readonly ProbeFact[]): ReadinessStep[] {
  const remote = probes.filter((probe) => !isBuiltIn(probe))
  const ofBuiltIn = step('Enter an account at any mail provider under Settings > Account for test messages.')
  const ofRemote = step(
    `Let ${names(remote)} send through an account at any mail provider. Enter it under Test ` +
      "messages on the probe's page, or set this on its host:",
    'Setting',
    [
      'MAILSCOUT_RELAY=smtps://USER:PASSWORD@smtp.example.net',
      'MAILSCOUT_INBOX=imaps://USER:PASSWORD@imap.example.net/INBOX',
      'MAILSCOUT_RETURN_ADDRESS=scout@example.net',
    ].join('\n'),
  )
  return [...(probes.some(isBuiltIn) ? [ofBuiltIn] : []), ...(remote.length > 0 ? [ofRemote] : [])]
}
