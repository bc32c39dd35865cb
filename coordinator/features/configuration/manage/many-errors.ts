import type { FieldError } from '../../../core/text/field-errors.ts'
import { RequestError } from '../../../manage/errors.ts'
import { configErrorsMax } from '../core/limits.ts'

/** Call this while collecting errors, so that rejecting a request costs less than carrying it out. */
export function refuseIfMany(errors: readonly FieldError[]): void {
  if (errors.length <= configErrorsMax) return
  const more = { field: 'config', message: `has more errors than these ${configErrorsMax}` }
  throw new RequestError([...errors.slice(0, configErrorsMax), more])
}
