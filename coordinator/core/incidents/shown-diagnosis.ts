/** A diagnosis as the API, webhooks, messages and pages show it. */

import { adviceOf, logCommandOf } from './advice.ts'
import type { Position } from './by-test.ts'
import type { Cause } from './cause.ts'
import type { CauseFacts, Explanation } from './cause-facts.ts'
import type { PathStep } from './steps.ts'

export type ShownDiagnosis = Position & {
  step: PathStep | null
  reason: string
  response: string | null
  advice: string
  source: Explanation['source'] | 'test'
  log_command: string | null
}

export function showDiagnosis(cause: Cause): ShownDiagnosis | null {
  const { diagnosis, text } = cause
  if (diagnosis === undefined) return null
  const { direction, suspects, passed } = diagnosis
  const facts = cause.facts
  return {
    direction,
    step: suspects.length === 1 ? (suspects[0] ?? null) : null,
    suspects,
    passed,
    reason: text,
    response: responseOf(facts),
    advice: adviceOf(diagnosis, facts),
    source: facts.finding?.source ?? 'test',
    log_command: logCommandOf(diagnosis, facts),
  }
}

function responseOf({ finding, response }: CauseFacts): string | null {
  if (finding?.source === 'mx') return finding.answer.response ?? null
  if (finding?.source !== 'reporter') return response ?? null
  return finding.code === 'responder_ignored' ? null : (finding.response ?? null)
}
