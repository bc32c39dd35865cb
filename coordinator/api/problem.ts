/** Formats every API error as application/problem+json (RFC 9457), with a code from a fixed list. */

import { STATUS_CODES } from 'node:http'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { type ErrorCode, isMailscoutError, MailscoutError } from '../../common/errors.ts'
import { dashboardHeader } from '../core/access/dashboard-header.ts'
import { type Reader, remedyFor } from '../core/text/remedies.ts'
import { type FieldError, RequestError } from '../manage/errors.ts'
import { isExternalIdRace } from '../store/access/external-ids.ts'
import { isConnectionError } from '../store/db/errors.ts'

export type Problem = {
  type: string
  title: string
  status: number
  code: ErrorCode
  detail: string
  errors?: FieldError[]
}

export class RateLimited extends MailscoutError {
  readonly retryAfterS: number

  constructor(message: string, retryAfterS: number) {
    super('RATE_LIMITED', message)
    this.retryAfterS = retryAfterS
  }
}

const statuses: Partial<Record<ErrorCode, number>> = {
  REQUEST_INVALID: 400,
  UNAUTHENTICATED: 401,
  SECOND_FACTOR_REQUIRED: 401,
  FORBIDDEN: 403,
  CUSTOMER_SUSPENDED: 403,
  HTTPS_REQUIRED: 403,
  NOT_FOUND: 404,
  METHOD_NOT_ALLOWED: 405,
  CONFLICT: 409,
  IDEMPOTENCY_CONFLICT: 409,
  PRECONDITION_FAILED: 412,
  BODY_TOO_LARGE: 413,
  MEDIA_TYPE_UNSUPPORTED: 415,
  SERVICE_LEVEL_EXCEEDED: 422,
  RATE_LIMITED: 429,
  NOT_READY: 503,
  RESOURCE_LIMIT: 503,
  DATABASE_UNAVAILABLE: 503,
}

export function describeProblem(code: ErrorCode, detail: string, errors?: FieldError[]): Problem {
  const status = statuses[code] ?? 500
  return {
    type: `urn:mailscout:problem:${code}`,
    title: STATUS_CODES[status] ?? 'Error',
    status,
    code,
    detail,
    ...(errors === undefined ? {} : { errors }),
  }
}

/** Maps Fastify's own errors by their HTTP status. */
function frameworkProblem(status: number, message: string): Problem | undefined {
  if (status === 413) return describeProblem('BODY_TOO_LARGE', 'The request body must be at most 256 KiB')
  if (status === 415) return describeProblem('MEDIA_TYPE_UNSUPPORTED', 'Send the body as application/json')
  if (status === 404) return describeProblem('NOT_FOUND', 'No such endpoint')
  if (status === 503)
    return describeProblem('NOT_READY', 'This coordinator is shutting down: retry the request')
  if (status >= 400 && status < 500)
    return { ...describeProblem('REQUEST_INVALID', message), status, title: titleOf(status) }
  return undefined
}

const titleOf = (status: number) => STATUS_CODES[status] ?? 'Error'

/** SQLSTATE: statement timeout, lock timeout, and conflicts that outlasted every retry. */
const busyStates = new Set(['57014', '55P03', '40001', '40P01'])
const isBusy = (error: unknown): boolean =>
  busyStates.has(String((error as { code?: unknown } | undefined)?.code))

function withRemedies(error: RequestError, reader: Reader): RequestError {
  if (!error.errors.some(({ code }) => code === 'private_address')) return error
  const remedy = remedyFor(reader, 'allow_destination')
  const errors = error.errors.map((one) =>
    one.code === 'private_address' ? { ...one, message: `${one.message}; ${remedy}` } : one,
  )
  return new RequestError(errors, error.code)
}

/** Without a `reader`, the caller is unknown and gets no advice. */
export function problemOf(error: unknown, requestId: string, reader?: Reader): Problem {
  if (error instanceof RequestError) {
    const { code, message, errors } = reader ? withRemedies(error, reader) : error
    return describeProblem(code, message, errors)
  }
  if (isMailscoutError(error) && (statuses[error.code] ?? 500) < 500) {
    const { code, field, message } = error
    return describeProblem(
      code,
      message,
      field === undefined ? undefined : [{ field, message, code: 'request_refused' }],
    )
  }
  if (isMailscoutError(error, 'NOT_READY') || isMailscoutError(error, 'RESOURCE_LIMIT'))
    return describeProblem(error.code, error.message)
  if (isMailscoutError(error, 'DATABASE_UNAVAILABLE') || isConnectionError(error))
    return describeProblem('DATABASE_UNAVAILABLE', 'The database is unavailable: retry in a few seconds')
  if (isExternalIdRace(error))
    return describeProblem('CONFLICT', 'Another request has just used the same external_id')
  if (isBusy(error)) return describeProblem('NOT_READY', 'The database is too busy: retry in a few seconds')
  const { statusCode, message } = (error ?? {}) as { statusCode?: unknown; message?: string }
  const known = typeof statusCode === 'number' ? frameworkProblem(statusCode, message ?? '') : undefined
  // The error may contain paths, addresses or SQL, so it is only logged.
  const advice = reader ? `. ${remedyFor(reader, 'read_log')}` : ' in request'
  return known ?? describeProblem('INTERNAL', `Internal error${advice} ${requestId}`)
}

export function sendProblem(reply: FastifyReply, problem: Problem): FastifyReply {
  return reply.code(problem.status).type('application/problem+json').serializer(JSON.stringify).send(problem)
}

export function handleError(error: unknown, request: FastifyRequest, reply: FastifyReply): FastifyReply {
  const problem = problemOf(error, request.id, request.identity)
  // An open dashboard meets NOT_READY at every restart, and retries.
  const level = problem.code === 'NOT_READY' ? 'warn' : 'error'
  if (problem.status >= 500) request.log[level]({ err: error, code: problem.code }, 'a request failed')
  // After a 401, a browser forgets the password of a proxy's Basic authentication, and asks for it again.
  if (problem.status === 401 && request.headers[dashboardHeader] !== undefined)
    return sendProblem(reply, { ...problem, status: 403, title: titleOf(403) })
  if (problem.status === 401) reply.header('www-authenticate', 'Bearer')
  if (problem.status === 503 && problem.code !== 'RESOURCE_LIMIT') reply.header('retry-after', '2')
  if (problem.status === 429)
    reply.header('retry-after', error instanceof RateLimited ? `${error.retryAfterS}` : '10')
  return sendProblem(reply, problem)
}
