import { type ErrorCode, MailscoutError } from '../../common/errors.ts'
import type { FieldError } from '../core/text/field-errors.ts'
import { isDuplicate } from '../store/db/errors.ts'

export type { FieldError }

export class RequestError extends MailscoutError {
  readonly errors: FieldError[]

  constructor(errors: FieldError[], code: ErrorCode = 'REQUEST_INVALID') {
    super(code, errors.map(({ field, message }) => `${field} ${message}`).join('; '), {
      field: errors[0]?.field ?? '',
    })
    this.errors = errors
  }
}

export const fieldError = (
  field: string,
  message: string,
  code: ErrorCode = 'REQUEST_INVALID',
): RequestError => new RequestError([{ field, message }], code)

export const notFound = (what: string): MailscoutError =>
  new MailscoutError('NOT_FOUND', `No ${what} with this id exists, or your key has no access to it`)

export function found<Row>(row: Row | undefined, what: string): Row {
  if (row === undefined) throw notFound(what)
  return row
}

/** Runs `work`, and reports a duplicate key as a conflict on the field `name`. */
export async function withFreeName<T>(what: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    if (!isDuplicate(error)) throw error
    throw fieldError('name', `is taken by another ${what}`, 'CONFLICT')
  }
}
