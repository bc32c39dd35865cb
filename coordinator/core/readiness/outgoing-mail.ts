/** Whether the probes can send test messages, and whether the built-in one runs at all. */

import { lacksPort25 } from '../fleet/can-run.ts'
import type { ProbeFact } from '../fleet/probe-fact.ts'
import { builtInProbeId } from '../operations/built-in.ts'
import { relayProblemOf } from '../warnings/kinds/probe/relay.ts'
import type { ReadinessFacts } from './facts.ts'
import { item, type ReadinessItem, type ReadinessStep, some, step, suggestion } from './item.ts'
import { concerning, connected, names } from './probes.ts'

const id = 'outgoing_mail'
const title = 'Test messages'

export function outgoingMail(facts: ReadinessFacts): ReadinessItem {
  const online = connected(facts)
  if (online.length === 0) return item(id, title, 'ok', 'No probe is connected.')
  const failing = online.filter(relayProblemOf)
  if (failing.length > 0) return failingRelays(failing, online)
  const blocked = online.filter((probe) => lacksPort25(probe) && !probe.abilities?.relay)
  const unable = online.filter(({ return_domain }) => return_domain === null)
  const isNeeded = facts.monitors.sending > 0
  if (blocked.length > 0) {
    const warning = `Port 25 times out from ${names(blocked)}: the hosting provider probably blocks it.`
    const more = {
      consequence: 'Round trips and mailbox checks cannot run from there. Checks on other ports can.',
      steps: [...relaySteps(blocked), step('Or ask the hosting provider to open outbound port 25.')],
      concerns: concerning(blocked),
    }
    // A probe for service checks sends no messages anyway.
    const isHarmless = blocked.every((probe) => unable.includes(probe)) && unable.length < online.length
    if (!isNeeded || isHarmless) return suggestion(id, title, warning, more)
    const hasOthers = online.some((probe) => !blocked.includes(probe) && !unable.includes(probe))
    return item(id, title, hasOthers ? 'warning' : 'failing', warning, more)
  }
  if (unable.length === 0) return item(id, title, 'ok', 'Every connected probe can send test messages.')
  const who = names(unable)
  const warning = `Without an account for test messages or an inbox, only service checks run: ${who}.`
  const more = { steps: relaySteps(unable), concerns: concerning(unable) }
  return isNeeded && unable.length === online.length
    ? item(id, title, 'failing', warning, {
        ...more,
        consequence: 'Round trips and mailbox checks do not run.',
      })
    : suggestion(id, title, warning, {
        ...more,
        consequence: 'Only a test message shows that mail really arrives.',
      })
}

function failingRelays(failing: readonly ProbeFact[], online: readonly ProbeFact[]): ReadinessItem {
  const why = failing.slice(0, 5).map((probe) => `${probe.name} (${relayProblemOf(probe)})`)
  const hasOthers = online.some((probe) => !failing.includes(probe) && probe.return_domain !== null)
  return item(
    id,
    title,
    hasOthers ? 'warning' : 'failing',
    `The relay fails for ${some(why, failing.length)}.`,
    {
      consequence: 'Their round trips and mailbox checks do not count, so an outage may be missed.',
      steps: [
        ...(failing.some(isBuiltIn)
          ? [step('Test the account under Settings > Account for test messages.')]
          : []),
        ...(failing.every(isBuiltIn)
          ? []
          : [
              step(
                "Test the account under Test messages on the probe's page. If it is set on the host, run " +
                  '"mailscout doctor probe" there.',
              ),
            ]),
        step("Check the account's password and sending limits at its provider."),
      ],
      concerns: concerning(failing),
    },
  )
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
