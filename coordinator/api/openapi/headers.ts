/** The headers that operations take and return. A new one needs only an entry here. */
import type { RouteOptions } from 'fastify'
import type { Node } from '../../contract/expectation.ts'

type Header = {
  name: string
  description: string
  schema: object
  applies(route: RouteOptions): boolean
}

const isRepeatable = ({ method, config }: RouteOptions) => method === 'POST' && config?.needs !== undefined

const requestHeaders: Header[] = [
  {
    name: 'idempotency-key',
    description:
      'A unique string, such as a new UUID. Retrying the request with the same value is safe for 24 hours',
    schema: { type: 'string', maxLength: 255 },
    applies: isRepeatable,
  },
  {
    name: 'if-match',
    description: 'The `etag` that you read. If the settings have changed since, the response is 412',
    schema: { type: 'string' },
    applies: ({ config }) => config?.conditional === true,
  },
]

/** Of successful responses. */
const responseHeaders: Header[] = [
  {
    name: 'idempotency-replayed',
    description: 'Present if this is the stored response to an earlier request with the same key',
    schema: { type: 'string', enum: ['true'] },
    applies: isRepeatable,
  },
  {
    name: 'etag',
    description: 'The same as the field `etag`',
    schema: { type: 'string' },
    applies: ({ schema }) =>
      Object.values(schema?.response ?? {}).some((one) => (one as Node).properties?.etag),
  },
]

export const headerComponents = {
  parameters: Object.fromEntries(
    requestHeaders.map(({ name, description, schema }) => [
      name,
      { name, in: 'header', description, schema },
    ]),
  ),
  headers: Object.fromEntries(
    responseHeaders.map(({ name, description, schema }) => [name, { description, schema }]),
  ),
}

export const requestHeadersOf = (route: RouteOptions): object[] =>
  requestHeaders
    .filter(({ applies }) => applies(route))
    .map(({ name }) => ({ $ref: `#/components/parameters/${name}` }))

export const responseHeadersOf = (route: RouteOptions): object =>
  Object.fromEntries(
    responseHeaders
      .filter(({ applies }) => applies(route))
      .map(({ name }) => [name, { $ref: `#/components/headers/${name}` }]),
  )
