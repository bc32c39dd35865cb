/** The error responses of the OpenAPI document, and which of them an operation lists. */
import { ProblemSchema } from '../../contract/schemas.ts'
import type { SchemaPublisher } from './schemas.ts'

/** What decides the errors that an operation can return. */
export type Traits = {
  checksCaller: boolean
  hasId: boolean
  hasBody: boolean
  changes: boolean
  conditional: boolean
}

type ErrorResponse = { name: string; description: string; applies(traits: Traits): boolean; headers?: object }

const retryAfter = {
  'Retry-After': { description: 'How many seconds to wait before a retry', schema: { type: 'integer' } },
}

const errors: Record<string, ErrorResponse> = {
  400: {
    name: 'BadRequest',
    description: '`REQUEST_INVALID`: the request is malformed. `errors` lists the invalid fields',
    applies: () => true,
  },
  401: {
    name: 'Unauthorized',
    description: '`UNAUTHENTICATED`: the credentials are missing, wrong or revoked',
    applies: ({ checksCaller }) => checksCaller,
  },
  403: {
    name: 'Forbidden',
    description:
      '`FORBIDDEN`: the caller may not do this. `CUSTOMER_SUSPENDED`: its customer may only read. ' +
      '`HTTPS_REQUIRED`: the request came over plain HTTP from a public address',
    applies: ({ checksCaller }) => checksCaller,
  },
  404: {
    name: 'NotFound',
    description: '`NOT_FOUND`: it does not exist, or belongs to another customer',
    applies: ({ hasId }) => hasId,
  },
  409: {
    name: 'Conflict',
    description:
      '`CONFLICT`: the current state does not allow it. `IDEMPOTENCY_CONFLICT`: the `Idempotency-Key` was ' +
      'used for another request',
    applies: ({ changes }) => changes,
  },
  412: {
    name: 'PreconditionFailed',
    description: '`PRECONDITION_FAILED`: the settings have changed since the `If-Match` was read',
    applies: ({ conditional }) => conditional,
  },
  413: {
    name: 'ContentTooLarge',
    description: '`BODY_TOO_LARGE`: the body exceeds the limit',
    applies: ({ hasBody }) => hasBody,
  },
  415: {
    name: 'UnsupportedMediaType',
    description: '`MEDIA_TYPE_UNSUPPORTED`: the body has another `Content-Type` than those listed',
    applies: ({ hasBody }) => hasBody,
  },
  422: {
    name: 'UnprocessableContent',
    description: "`SERVICE_LEVEL_EXCEEDED`: the customer's service level does not allow it",
    applies: ({ changes }) => changes,
  },
  429: {
    name: 'TooManyRequests',
    description: '`RATE_LIMITED`: too many requests',
    applies: ({ checksCaller }) => checksCaller,
    headers: retryAfter,
  },
  default: {
    name: 'Error',
    description: 'Any other error. After a 503 with `Retry-After`, the request can be retried',
    applies: () => true,
    headers: retryAfter,
  },
}

/** For `components.responses`. */
export function problemResponses(schemas: SchemaPublisher): object {
  const content = { 'application/problem+json': { schema: schemas.publish(ProblemSchema) } }
  return Object.fromEntries(
    Object.values(errors).map(({ name, description, headers }) => [name, { description, headers, content }]),
  )
}

/** References to them, by status. */
export const problemsOf = (traits: Traits): object =>
  Object.fromEntries(
    Object.entries(errors)
      .filter(([, { applies }]) => applies(traits))
      .map(([status, { name }]) => [status, { $ref: `#/components/responses/${name}` }]),
  )
