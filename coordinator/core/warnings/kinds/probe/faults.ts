/** Which of a probe's problems are sent as MAILSCOUT FAULT, and how soon. That depends on what they cost. */

import { minuteMs } from '../../../../../common/durations.ts'
import { disabling, ofInbox } from '../../../fleet/impairments.ts'
import { cannotReceive, type ProbeFact } from '../../../fleet/probe-fact.ts'
import { overallProblemOf } from '../../../fleet/probe-problems/link.ts'
import { problemsOf } from '../../../fleet/probe-problems/list.ts'
import type { ProbeProblem, ProblemCode } from '../../../fleet/probe-problems/problem.ts'
import { traceOf } from '../../../fleet/probe-problems/shared.ts'
import type { QuorumLoss } from '../../../fleet/quorum-loss.ts'
import type { ProbeEvidence } from '../../evidence.ts'
import { fault, lostQuorum, type Sighting, withDependents } from '../../fault.ts'

type Loss = Omit<QuorumLoss, 'cause'>
type Words = Pick<ProbeProblem, 'text' | 'brief'>
type Selection = {
  title: string
  /** As in `Inbox of eu-1`. */
  lead: string
  codes: readonly ProblemCode[]
  opensAfterMs?: number
  /** While true, the absence of these problems says nothing, so an open fault stays. */
  isHidden?(evidence: ProbeEvidence): boolean
  matters?(evidence: ProbeEvidence, problem: ProbeProblem): boolean
}

/** This refusal does not end by itself. The wait lets all probes try, and be known to be missing. */
const tooOldAfterMs = 75_000

const probeFault = ({ lead, codes, isHidden, matters, ...kind }: Selection) =>
  fault<ProbeEvidence>({
    ...kind,
    advice: "The probe's page says what to do.",
    find(evidence) {
      const name = `${lead} ${evidence.probe.name}`
      const probe = codes.includes('no_results') ? withResultsAsEvaluated(evidence) : evidence.probe
      const found = problemsOf(probe, evidence).find(({ code }) => codes.includes(code))
      if (found === undefined || matters?.(evidence, found) === false)
        return isHidden?.(evidence) ? [{ name, text: null }] : []
      // A drain opens no fault, and ends none that the operator already knows of.
      if (probe.drained) return [{ name, text: null }]
      const reach = {
        problem: found.code,
        relay: probe.abilities?.relay ?? null,
        trace: traceOf(found, probe),
      }
      const seen = { ...sighting(name, found, lossesBy(evidence, found)), ...reach }
      if (found.code !== 'too_old') return [seen]
      return [{ ...withDependents(seen, evidence.dependents), within_ms: tooOldAfterMs }]
    },
  })

const hasOverallProblem = (evidence: ProbeEvidence): boolean =>
  overallProblemOf(evidence.probe, evidence) !== undefined

/** These problems take the whole probe away. */
const ofWholeProbe: readonly ProblemCode[] = [
  'stopped',
  'needs_token',
  'refused',
  'too_old',
  'offline',
  ...disabling,
]

export const probeOffline = probeFault({
  title: 'Probe not testing',
  lead: 'Probe',
  codes: ofWholeProbe,
  // A refusal is also noted for a probe that waits to enroll, and for a second host.
  matters: hasOverallProblem,
})

export const probeDuplicate = probeFault({
  title: 'Probe runs twice',
  lead: 'Probe',
  codes: ['runs_twice'],
  // Short, because finding it has taken two takeovers already.
  opensAfterMs: 30_000,
  isHidden: ({ probe }) => probe.impairments.includes('runs_twice'),
})

export const inboxFailing = probeFault({
  title: 'Probe inbox failing',
  lead: 'Inbox of',
  codes: ofInbox,
  isHidden: hasOverallProblem,
})

export const relayFailing = probeFault({
  title: 'Probe relay failing',
  lead: 'Relay of',
  codes: ['relay_failing'],
  isHidden: (evidence) => hasOverallProblem(evidence) || cannotReceive(evidence.probe),
})

export const port25Blocked = probeFault({
  title: 'Probe port 25 blocked',
  lead: 'Port 25 of',
  codes: ['port_25_blocked'],
  isHidden: hasOverallProblem,
  matters: (evidence, found) =>
    (found.severity === 'fault' && evidence.misses_port_25) || predictedLosses(evidence, found).length > 0,
})

export const resultsMissing = probeFault({
  title: 'Probe without usable results',
  lead: 'Results of',
  codes: ['no_results'],
  isHidden: (evidence) =>
    hasOverallProblem(evidence) || (evidence.missing_results?.has(evidence.probe.id) ?? false),
})

/** The pages know of missing results only from this fault, which has them from evaluation. */
function withResultsAsEvaluated(evidence: ProbeEvidence): ProbeFact {
  const { probe_results = evidence.now_ms, ...others } = evidence.probe.warned_ms
  const lacksResults = overdueLosses(evidence).length > 0
  return { ...evidence.probe, warned_ms: lacksResults ? { ...others, probe_results } : others }
}

const predictedLosses = ({ probe, quorum_losses }: ProbeEvidence, { code }: ProbeProblem): Loss[] =>
  (quorum_losses?.get(probe.id) ?? []).filter(({ cause }) => cause === code || ofWholeProbe.includes(code))

/** What evaluation has seen. These results are overdue already. */
function overdueLosses({ probe, missing_results }: ProbeEvidence): Loss[] {
  const monitors = missing_results?.get(probe.id)?.monitors ?? 0
  return monitors === 0 ? [] : [{ monitors, timeout_s: 0 }]
}

function lossesBy(evidence: ProbeEvidence, problem: ProbeProblem): Loss[] {
  const predicted = predictedLosses(evidence, problem)
  return predicted.length > 0 || evidence.probe.state === 'lost' ? predicted : overdueLosses(evidence)
}

function sighting(name: string, problem: ProbeProblem, losses: readonly Loss[]): Sighting & Words {
  const { text, brief, remedy: advice } = problem
  const count = losses.reduce((sum, { monitors }) => sum + monitors, 0)
  if (count === 0) return { name, text, brief, advice }
  // The cost says how urgent it is, so it is never left out. A quotation comes last.
  const cost = lostQuorum(count)
  const quotes = brief.quote !== undefined
  const forms = brief.forms.map((form) => `${form}${quotes ? ', so' : '.'} ${cost}`)
  // A test may have been due just as the probe failed. The operator hears before its result is overdue.
  const timeoutMs = Math.min(...losses.map(({ timeout_s }) => timeout_s * 1000))
  return {
    name,
    text: quotes ? `${cost}. ${text}` : `${text} ${cost}.`,
    brief: { ...brief, forms },
    advice,
    covers: true,
    monitors: count,
    within_ms: Math.max(0, timeoutMs - minuteMs),
  }
}
