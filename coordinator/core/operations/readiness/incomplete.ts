/** Some checks could not be made. The list has no such item otherwise. */
import { errorMessage } from '../../../../common/errors.ts'
import type { PartFailure } from '../partial-facts.ts'
import { item, type ReadinessItem, step } from './item.ts'

/** It is failing, because any of the missing items might be. */
export function incompleteChecks(failures: readonly PartFailure[]): ReadinessItem | null {
  if (failures.length === 0) return null
  const causes = failures.map(({ title, error }) => `${title}: ${errorMessage(error).replace(/\.?$/, '.')}`)
  return item('incomplete', 'failing', causes.join(' '), {
    consequence: 'The checks that depend on this are missing from the list, so a problem may be hidden.',
    steps: [step("The coordinator's log has the whole error. The checks return once its cause is gone.")],
  })
}
