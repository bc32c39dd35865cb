/** A probe's health in one word, with its reasons: the faults of its checks, and what its results show. */

import { failsWidely } from '../evaluation/verdict.ts'
import { lacksPort25 } from '../fleet/can-run.ts'
import { impairmentText, remedies } from '../fleet/impairment-text.ts'
import { clockOffsetMsMax, type ProbeStatus } from '../fleet/probe-status.ts'
import { amount } from '../text/numbers.ts'
import { checkProbe } from './checks.ts'
import { type CheckFacts, fault, note, type ProbeCheck } from './facts.ts'

/** The warnings whose cause no check shows. */
export const uncheckedWarnings = ['probe_results', 'probe_rejected', 'probe_listed', 'relay_capped'] as const

export type StatusFacts = CheckFacts & {
  drained_until: number | null
  needs_new_token: boolean
  contradicted: number
  monitors_held: number
  /** Unlike `monitors_held`, also known while nothing fails. */
  monitors: number | null
  /** Why the built-in probe has stopped. */
  stopped: string | null
  warnings: readonly { kind: string; text: string }[]
}

/** The most unsent results that a probe normally has. More means that the link or coordinator is behind. */
const usualSpoolDepth = ({ monitors }: StatusFacts): number => Math.max(20, (monitors ?? 0) / 10)

export function probeStatusOf(facts: StatusFacts): { status: ProbeStatus; reasons: ProbeCheck[] } {
  const { state } = facts
  if (state === 'retired') return { status: 'retired', reasons: [] }
  if (facts.stopped !== null) return { status: 'offline', reasons: [fault('process', facts.stopped)] }
  const { checks, next } = checkProbe(facts)
  if (state === 'pending') return { status: 'pending', reasons: next === null ? [] : [next] }
  const faults = [...otherFaults(facts), ...checks.filter(({ status }) => status === 'fault')]
  const notes = state === 'connected' ? drawbacks(facts) : []
  const reasons = [...faults, ...notes.filter(({ check }) => !faults.some((one) => one.check === check))]
  if (facts.drained_until !== null) return { status: 'drained', reasons }
  if (state === 'lost') return { status: 'offline', reasons }
  if (faults.length > 0) return { status: 'faulty', reasons }
  return { status: reasons.length > 0 ? 'degraded' : 'healthy', reasons }
}

function otherFaults(facts: StatusFacts): ProbeCheck[] {
  if (facts.needs_new_token)
    return [fault('enrollment', 'The root key was replaced, so it needs a new token.', 'Click Re-enroll.')]
  if (!failsWidely(facts)) return []
  const text = 'It fails for many domains that are up from other locations, so its failures do not count.'
  return [fault('fails_widely', text, 'Check its network, resolver and firewall.')]
}

function drawbacks(facts: StatusFacts): ProbeCheck[] {
  const { spool_depth = 0, abilities = null, forward_mailbox_problem } = facts.health ?? {}
  const found = facts.warnings.map(({ kind, text }) => note(kind, text))
  // These two are its own reports, which become impairments only with time or with its peers' help.
  if (abilities?.relay_problem) found.push(note('relay', abilities.relay_problem, remedies.relay_failing))
  if (sendingOf(facts) === 'direct' && lacksPort25({ abilities }))
    found.push(note('port_25', 'Its outgoing port 25 seems blocked.', remedies.port_25_blocked))
  if (forward_mailbox_problem)
    found.push(note('forward_mailbox', `It cannot use the forward mailbox: ${forward_mailbox_problem}`))
  if (spool_depth > usualSpoolDepth(facts))
    found.push(note('spool', `${amount(spool_depth)} unsent results are queued.`))
  if (Math.abs(facts.clock_offset_ms ?? 0) > clockOffsetMsMax)
    found.push(note('clock', impairmentText('clock_wrong', facts), remedies.clock_wrong))
  return found
}

/** A probe before 0.3 reports no abilities, and always sends directly. */
export function sendingOf({ state, return_address, health }: CheckFacts): 'direct' | 'relay' | 'none' | null {
  if (state === 'pending' || state === 'retired') return null
  if (return_address === null) return 'none'
  return health?.abilities?.relay ? 'relay' : 'direct'
}
