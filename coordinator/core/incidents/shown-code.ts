/** The code of what a cause's text says first. It takes the same turns as `explained` in cause-text.ts. */
import type { Cause } from './cause.ts'
import type { CauseCode, CauseFacts } from './cause-facts.ts'
import type { OfReporter } from './reporter-explanation.ts'
import { lacksAddress } from './unknown-address.ts'

/** The API publishes these, so codes may be added but never renamed. */
export type ShownCode = Exclude<CauseCode, 'verbatim'> | `reporter_${OfReporter['code']}` | 'turned_away'

/** Null if only the sentence is known. */
export const shownCodeOf = (cause: Cause): ShownCode | null => codeOf(cause.facts)

function codeOf(facts: CauseFacts): ShownCode | null {
  const { code, finding, preferred, stage } = facts
  if (finding?.source === 'reporter')
    return lacksAddress(finding) ? 'unknown_address' : `reporter_${finding.code}`
  if (preferred !== undefined) return codeOf(preferred)
  if (finding?.source === 'mx') return finding.is_certain ? codeOf(finding.answer) : 'turned_away'
  if (code === 'verbatim') return null
  return stage === 'auth' && (code === 'refused' || code === 'deferred') ? 'no_login' : code
}
