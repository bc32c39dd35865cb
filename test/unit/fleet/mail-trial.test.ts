import { expect, test } from 'vitest'
import { outcomeOfStep } from '../../../coordinator/core/fleet/mail-trial.ts'

test.each([
  [{ ok: true }, 'passed'],
  [{ ok: true, reason_code: 'not_tested' }, 'skipped'],
  [{ ok: false }, 'failed'],
])('the step %o is %s', (step, outcome) => {
  expect(outcomeOfStep(step)).toBe(outcome)
})
