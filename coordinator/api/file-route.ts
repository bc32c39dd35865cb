/** Shared code for routes whose body is a whole file. */
import type { FastifyError, FastifyReply, FastifyRequest } from 'fastify'
import type { TSchema } from 'typebox'
import { MailscoutError } from '../../common/errors.ts'
import type { FieldError, RequestError } from '../manage/errors.ts'
import type { Needs } from './access/auth.ts'
import { handleError } from './problem.ts'
import { sizeError } from './request-size.ts'
import { validatorCompiler } from './validation.ts'

/** A body whose declared length exceeds `bodyLimit` is rejected with `tooLarge` before it is read. */
export const fileRoute = (needs: Needs, bodyLimit: number, tooLarge: string) => ({
  config: { needs, takesFile: true as const, heavy: true as const },
  bodyLimit,
  errorHandler(error: FastifyError, request: FastifyRequest, reply: FastifyReply): void {
    const reported = error.statusCode === 413 ? new MailscoutError('BODY_TOO_LARGE', tooLarge) : error
    handleError(reported, request, reply)
  },
})

export type Checked<T> = { value: T; errors?: undefined } | { value?: undefined; errors: FieldError[] }

/** Normalizes and validates one part of a file exactly as if it were a request body. */
export function partChecker<T>(schema: TSchema): (part: unknown) => Checked<T> {
  const validate = validatorCompiler({ schema, httpPart: 'body', method: 'POST', url: '' })
  return (part) => {
    const tooLarge = sizeError(part, 'body')
    if (tooLarge !== undefined) return { errors: [tooLarge] }
    const { value, error } = validate(part) as { value: T; error?: RequestError }
    return error === undefined ? { value } : { errors: error.errors }
  }
}
