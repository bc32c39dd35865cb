/** Describes one route as an OpenAPI operation. */
import { STATUS_CODES } from 'node:http'
import type { RouteOptions } from 'fastify'
import type { TSchema } from 'typebox'
import { nodeOf } from '../../contract/expectation.ts'
import { requestHeadersOf, responseHeadersOf } from './headers.ts'
import { problemsOf } from './problems.ts'
import type { SchemaPublisher } from './schemas.ts'

type RouteSchema = {
  params?: TSchema
  querystring?: TSchema
  body?: TSchema
  response?: Record<string, TSchema>
  /** The media types of the request and of the response, if they are not only JSON. */
  consumes?: string[]
  produces?: string[]
}

const json = 'application/json'

export const securitySchemes = {
  key: { type: 'http', scheme: 'bearer', description: 'An API key: msk_…' },
  reporter: { type: 'http', scheme: 'bearer', description: "A reporter's token: msr_…" },
  session: {
    type: 'apiKey',
    in: 'cookie',
    name: 'mailscout_ID',
    description:
      "The dashboard's cookie from `POST /session`. The end of its name depends on the installation",
  },
}

function securityOf({ url, config }: RouteOptions): object[] {
  if (config?.takesReporterToken) return [{ reporter: [] }]
  if (url.startsWith('/v1/')) return [{ key: [] }]
  return url.startsWith('/account') ? [{ session: [] }] : []
}

export function operationOf(route: RouteOptions, schemas: SchemaPublisher): object {
  const {
    params,
    querystring,
    body,
    response = {},
    consumes,
    produces,
    ...text
  } = route.schema as RouteSchema
  const security = securityOf(route)
  const parameters = [
    ...parametersOf('path', params, schemas),
    ...parametersOf('query', querystring, schemas),
    ...requestHeadersOf(route),
  ]
  const requestBody = body && requestBodyOf(body, consumes, schemas)
  const headers = responseHeadersOf(route)
  const successes = Object.entries(response).map(([status, schema]) => [
    status,
    {
      description: STATUS_CODES[status],
      ...(Object.keys(headers).length > 0 && { headers }),
      ...(nodeOf(schema).type !== 'null' && { content: contentOf(schema, produces, schemas) }),
    },
  ])
  const problems = problemsOf({
    checksCaller: security.length > 0 || route.method !== 'GET',
    conditional: route.config?.conditional === true,
    hasId: params !== undefined,
    hasBody: requestBody !== undefined,
    changes: route.method !== 'GET' && route.config?.needs !== undefined,
  })
  return {
    ...text,
    security,
    ...(parameters.length > 0 && { parameters }),
    requestBody,
    responses: { ...Object.fromEntries(successes), ...problems },
  }
}

function parametersOf(place: 'path' | 'query', given: TSchema | undefined, schemas: SchemaPublisher) {
  const { properties = {}, required = [] } = nodeOf(given ?? {})
  return Object.entries(properties).map(([name, member]) => {
    // "Try it out" would prefill the parameters with the examples, which match no real resource.
    const { description, examples: _, ...schema } = schemas.publish(member)
    return { name, in: place, description, required: required.includes(name), schema }
  })
}

/** A missing body counts as an empty object, so a client need not send one without required fields. */
function requestBodyOf(body: TSchema, types: string[] | undefined, schemas: SchemaPublisher) {
  const { properties, required = [] } = nodeOf(body)
  if (properties !== undefined && Object.keys(properties).length === 0) return undefined
  return {
    required: properties === undefined || required.length > 0,
    content: contentOf(body, types, schemas),
  }
}

function contentOf(schema: TSchema, types = [json], schemas: SchemaPublisher): object {
  // An object's schema describes only its JSON format.
  const isDescribed = (type: string) => type === json || nodeOf(schema).type === 'string'
  const other = (type: string) =>
    type.startsWith('text/') ? { type: 'string' } : { type: 'string', format: 'binary' }
  return Object.fromEntries(
    types.map((type) => [type, { schema: isDescribed(type) ? schemas.publish(schema) : other(type) }]),
  )
}
