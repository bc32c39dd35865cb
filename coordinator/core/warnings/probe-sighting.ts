/** The text and the urgency of a fault of a probe, which depend on what it costs the monitors. */
import { minuteMs } from '../../../common/durations.ts'
import { impairmentText, remedies } from '../fleet/impairment-text.ts'
import type { Impairment } from '../fleet/impairments.ts'
import type { Cause, QuorumLoss } from '../fleet/quorum-loss.ts'
import { type Brief, notesOf } from '../notifications/brief.ts'
import { several } from '../text/numbers.ts'
import type { ProbeEvidence } from './evidence.ts'
import type { Sighting } from './fault.ts'

export const lossesBy = ({ probe, quorum_losses }: ProbeEvidence, ...causes: Cause[]): QuorumLoss[] =>
  (quorum_losses?.get(probe.id) ?? []).filter(({ cause }) => causes.includes(cause))

type Loss = Omit<QuorumLoss, 'cause'>

/** What evaluation has seen, where `lossesBy` predicts. These results are overdue already. */
export function overdueLosses({ probe, missing_results }: ProbeEvidence): Loss[] {
  const monitors = missing_results?.get(probe.id)?.monitors ?? 0
  return monitors === 0 ? [] : [{ monitors, timeout_s: 0 }]
}

/** A reason that is `quoting` another program has no remedy, and `brief` says the same in our own words. */
type Words = { reason: string; remedy?: string } | { quoting: string; brief: Brief }

/** The cost says how urgent it is, so it is never left out. */
function briefOf(words: Words, cost: string | false): Brief {
  if ('quoting' in words)
    return { ...words.brief, forms: words.brief.forms.map((form) => (cost ? `${form}, so ${cost}` : form)) }
  const reason = words.reason.replace(/\.$/, '')
  return { forms: [cost ? `${reason}. ${cost}` : reason], notes: notesOf(words.remedy) }
}

export function sighting(
  { probe }: ProbeEvidence,
  name: string,
  words: Words,
  losses: readonly Loss[],
): Sighting {
  // A drain opens no fault, and ends none that the operator already knows of.
  if (probe.drained) return { name, text: null }
  const count = losses.reduce((sum, { monitors }) => sum + monitors, 0)
  const cost = count > 0 && `${several(count, 'monitor')} lost ${count === 1 ? 'its' : 'their'} quorum`
  const lost = cost && `${cost}.`
  const sentences = 'quoting' in words ? [lost, words.quoting] : [words.reason, lost, words.remedy]
  const text = sentences.filter(Boolean).join(' ')
  const brief = briefOf(words, cost)
  if (count === 0) return { name, text, brief }
  // A test may have been due just as the probe failed. The operator hears before its result is overdue.
  const timeoutMs = Math.min(...losses.map(({ timeout_s }) => timeout_s * 1000))
  return { name, text, brief, within_ms: Math.max(0, timeoutMs - minuteMs) }
}

export function impairmentSighting(
  evidence: ProbeEvidence,
  name: string,
  code: Impairment,
  predicted = lossesBy(evidence, code),
): Sighting {
  const losses = predicted.length > 0 ? predicted : overdueLosses(evidence)
  const reason = impairmentText(code, evidence.probe)
  const { inbox_detail = null, abilities } = evidence.probe
  const quoted: Partial<Record<Impairment, Brief>> = {
    inbox_failing: { forms: ['It cannot receive mail'], quote: inbox_detail },
    relay_failing: { forms: ['It cannot send'], quote: abilities?.relay_problem ?? null },
  }
  const brief = quoted[code]
  return sighting(
    evidence,
    name,
    brief ? { quoting: reason, brief } : { reason, remedy: remedies[code] },
    losses,
  )
}
