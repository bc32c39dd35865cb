import type { Fault } from '../../core/config/entries.ts'
import { configFaultsMax } from '../../core/config/limits.ts'
import { RequestFault } from '../faults.ts'

/** Call it while faults are collected, so that a refusal costs less than the work that it refuses. */
export function refuseIfMany(faults: readonly Fault[]): void {
  if (faults.length <= configFaultsMax) return
  const more = { field: 'config', message: `has more errors than these ${configFaultsMax}` }
  throw new RequestFault([...faults.slice(0, configFaultsMax), more])
}
