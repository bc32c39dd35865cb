/** Turns an API error response (RFC 9457) into a sentence for the user. */
import type { FieldError } from '../../core/text/field-errors.ts'
import { fieldErrorSentence } from '../forms/labels.ts'

export type Problem = {
  status: number
  code: string | null
  title: string | null
  detail: string | null
  errors: FieldError[]
}

/** A request that the API rejected, or that never reached it (`status` 0). `message` can be shown as is. */
export class ApiError extends Error {
  override readonly name = 'ApiError'
  readonly status: number
  readonly code: string | null
  readonly errors: Problem['errors']

  constructor(problem: Problem) {
    super(problemSentence(problem))
    this.status = problem.status
    this.code = problem.code
    this.errors = problem.errors
  }
}

/** Mailscout itself has rejected the session, key or link. A proxy's rejection has no such code. */
export const needsSignIn = (error: unknown): error is ApiError =>
  error instanceof ApiError && (error.code === 'UNAUTHENTICATED' || error.code === 'SECOND_FACTOR_REQUIRED')

/** No answer, or one from a coordinator that is not ready: the same request may succeed later. */
export const isTemporary = (error: unknown): boolean =>
  error instanceof ApiError && [0, 429, 502, 503, 504].includes(error.status)

export const isStale = (error: unknown): boolean =>
  error instanceof ApiError && error.code === 'PRECONDITION_FAILED'

const text = (value: unknown): string | null =>
  typeof value === 'string' && value.trim() !== '' ? value.trim() : null

/** Reads a problem document of any shape, because a proxy in between may answer with something else. */
export function readProblem(status: number, body: unknown): Problem {
  const fields = typeof body === 'object' && body !== null ? (body as Record<string, unknown>) : {}
  const errors = Array.isArray(fields.errors) ? fields.errors : []
  return {
    status,
    code: text(fields.code),
    title: text(fields.title),
    detail: text(fields.detail),
    errors: errors.flatMap((entry: Record<string, unknown> | null) => {
      const message = text(entry?.message)
      return message === null ? [] : [{ ...entry, field: text(entry?.field) ?? '', message }]
    }),
  }
}

const proxyLogin =
  'The proxy in front of Mailscout did not pass on the request. Reload the page to sign in there again.'

const changedMeanwhile = 'Someone else changed this at the same time. Reload and try again.'

/** For responses without a `detail`, which Mailscout's own always have. */
const byStatus: Record<number, string> = {
  0: 'Cannot reach Mailscout. Check your connection; this page retries automatically.',
  401: proxyLogin,
  403: proxyLogin,
  404: 'Not found. It may have been deleted.',
  409: changedMeanwhile,
  429: 'Too many requests. Wait a moment and try again.',
  503: 'Mailscout is starting or its database is down. This page retries automatically.',
}

export function problemSentence(problem: Problem): string {
  // The API's message is about ETags.
  if (problem.code === 'PRECONDITION_FAILED') return changedMeanwhile
  // The coordinator's `detail` only repeats these errors, with the API's names of the fields.
  const ofFields = problem.errors.filter(({ field, code }) => field !== '' && code !== 'request_refused')
  if (problem.code !== null && ofFields.length > 0)
    return [...new Set(ofFields.map((error) => fieldErrorSentence(error)))].join(' ')
  // Another server's `detail` may not include these messages.
  const fields = problem.errors
    .filter(({ message }) => problem.detail?.includes(message) !== true)
    .map(({ field, message }) => (field === '' ? message : `${field}: ${message}`))
  const summary =
    problem.detail ??
    byStatus[problem.status] ??
    problem.title ??
    `Mailscout responded with HTTP status ${problem.status}.`
  return [asSentence(summary), ...fields.map(asSentence)].join(' ')
}

/** Matches text that starts with a host name, which must not be capitalized. */
const hostFirst = /^\S+\.[a-z0-9-]+\s/

export const asSentence = (text: string): string => {
  const capitalized = hostFirst.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1)
  return /[.!?…]$/.test(capitalized) ? capitalized : `${capitalized}.`
}

/** The sentence to show for anything that was thrown. */
export const errorSentence = (error: unknown): string =>
  error instanceof ApiError ? error.message : problemSentence(readProblem(0, null))
