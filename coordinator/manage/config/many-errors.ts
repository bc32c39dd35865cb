import type { FieldError } from '../../core/config/entries.ts'
import { configErrorsMax } from '../../core/config/limits.ts'
import { RequestError } from '../errors.ts'

/** Call it while faults are collected, so that a refusal costs less than the work that it refuses. */
export function refuseIfMany(errors: readonly FieldError[]): void {
  if (errors.length <= configErrorsMax) return
  const more = { field: 'config', message: `has more errors than these ${configErrorsMax}` }
  throw new RequestError([...errors.slice(0, configErrorsMax), more])
}
