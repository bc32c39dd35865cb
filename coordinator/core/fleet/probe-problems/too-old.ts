/** A probe is refused for its version, as after an upgrade of the coordinator that skipped a release. */
import { oldestVersion } from '../../../../common/wire/versions.ts'
import { some } from '../../operations/readiness/item.ts'
import { type ProbeProblem, problem } from './problem.ts'

/** The monitors that are assigned to any such probe. */
export type Dependents = { count: number; first: { name: string; customer_id: string }[] }

export const neededVersion = `this coordinator needs ${oldestVersion} or later`

export const tooOldProblem = (version: string | null): ProbeProblem =>
  problem('too_old', `It is refused, because it has version ${version}, and ${neededVersion}.`, {
    brief: {
      forms: [`Version ${version} is too old. Upgrade it`, 'It is too old. Upgrade it'],
    },
  })

export function dependentsText({ count, first }: Dependents): string {
  if (count === 0) return 'No monitor is affected.'
  const names = first.map(({ name }) => name)
  return `Monitors affected: ${some(names, count)}.`
}
