import type { Static } from 'typebox'
import { calendarDay, isoTime } from '../../../../common/durations.ts'
import { isoOrNull } from '../../../api/views.ts'
import type { LinkedRegistration } from '../../../store/domains/registrations.ts'
import type { DomainRegistration } from '../contract/registrations.ts'
import { expiryOf, isProblem, stateOf } from '../core/registration.ts'
import { detailOf, failureText, fixOf, impactOf } from '../core/text.ts'

export function showRegistration(row: LinkedRegistration): Static<typeof DomainRegistration> {
  const { name, is_own, answer, failure } = row
  const state = stateOf(answer)
  const problem = answer !== null && isProblem(answer, is_own) ? { name, is_own, answer } : null
  const otherwise = failure !== null || state === 'unknown' ? 'unknown' : 'good'
  return {
    name,
    is_own,
    status: problem === null ? otherwise : 'bad',
    state,
    expires_at: isoOrNull(answer && expiryOf(answer)),
    holds: answer?.holds ?? [],
    detail: describe(row),
    impact: problem && impactOf(problem),
    fix: problem && fixOf(problem),
    failure: failure?.code ?? null,
    checked_at: isoOrNull(row.checked_ms),
    next_check_at: isoTime(row.due_ms),
  }
}

function describe({ answer, failure, ...dependency }: LinkedRegistration): string {
  if (answer === null) return failure === null ? 'Waiting for the first look-up.' : failureText(failure)
  const detail = detailOf({ ...dependency, answer })
  return failure === null ? detail : `${failureText(failure)} As of ${calendarDay(answer.at_ms)}, ${detail}`
}
