/** The API reference, made from the schemas of the routes: OpenAPI 3.1 at /openapi.json, a page at /docs. */
import { STATUS_CODES } from 'node:http'
import swagger from '@fastify/swagger'
import swaggerUi from '@fastify/swagger-ui'
import type { FastifyInstance } from 'fastify'
import type { TSchema } from 'typebox'
import { ProblemSchema } from '../contract/schemas.ts'

const description = `Send your API key as \`Authorization: Bearer msk_…\`. **Authorize** does so on this page.

- Times are UTC in ISO 8601. Durations are in seconds (\`_s\`) or milliseconds (\`_ms\`).
- Lists are newest first. To read on, send \`next_cursor\` as \`cursor\`.
- Errors are \`application/problem+json\` with a stable \`code\`.
- A \`POST\` with an \`Idempotency-Key\` can safely be repeated for 24 hours. The repetition does nothing and
  gets the first answer again, with the header \`idempotency-replayed\`. Secrets are null in it, because they
  are shown only once.

The examples tell one story: on 23 November the mail of Acme stops for half an hour.`

/** In the order of the page: what is watched, who is called, the installation. */
const tags = {
  monitors: 'What is watched: a test address on a mail system, tested by round trips',
  'mail-systems': 'Monitors that belong together, such as the services of one mail server',
  incidents: 'Outages, each with a beginning, an end, a code and a log',
  pages: 'The SMS that ask somebody to acknowledge an incident',
  'maintenance-windows': 'Announced times in which tests run and nobody is paged',
  contacts: 'People and their phones',
  'escalation-policies': 'Who is paged, and when',
  'sms-tests': 'Test SMS, which show whether a phone is reached',
  customers: 'Whose mail is watched',
  'service-levels': 'What a contract grants',
  'api-keys': 'Keys for this API',
  me: 'The key that asks',
  responder: 'What a mail administrator installs. It needs no key',
  probes: 'The programs that test, each in a region and a network',
  readiness: 'Whether an outage would reach a phone',
  'audit-log': 'Who changed what',
  stream: 'Changes as they happen',
  operations: 'For monitoring this coordinator. They need no key',
}

/** Call it before the routes are added: it collects them. */
export async function collectReference(app: FastifyInstance, version: string): Promise<void> {
  await app.register(swagger, {
    openapi: {
      openapi: '3.1.0',
      info: { title: 'Mailscout', version, description },
      tags: Object.entries(tags).map(([name, description]) => ({ name, description })),
      components: {
        securitySchemes: { key: { type: 'http', scheme: 'bearer', description: 'An API key: msk_…' } },
      },
    },
    transform: ({ schema = {}, url, route }) => {
      const { params, querystring, body, response = {}, ...words } = schema as RouteSchema
      const needsKey = url.startsWith('/v1')
      const parts = {
        ...(params && { params: withoutExamples(params) }),
        ...(querystring && { querystring: withoutExamples(querystring) }),
        ...(body && { body: published(body) }),
        ...(needsKey && route.method === 'POST' && { headers: idempotencyHeader }),
        ...(needsKey && { security: [{ key: [] }] }),
        response: describedAnswers(needsKey ? { ...response, default: ProblemSchema } : response),
      }
      return { schema: { ...words, ...parts }, url }
    },
  })
}

/** Call it after the routes are added. */
export async function serveReference(app: FastifyInstance): Promise<void> {
  app.get('/openapi.json', { schema: { hide: true } }, async () => app.swagger())
  await app.register(swaggerUi, {
    routePrefix: '/docs',
    uiConfig: { docExpansion: 'none', deepLinking: true, validatorUrl: null },
    theme: { title: 'Mailscout API' },
  })
}

type Members = { properties?: Record<string, { examples?: unknown }> }
type RouteSchema = {
  params?: TSchema
  querystring?: TSchema
  body?: TSchema
  response?: Record<string, TSchema>
}

/** Functions and `expects` serve messages about requests, not readers. */
const published = (schema: TSchema): object =>
  JSON.parse(JSON.stringify(schema, (key, value) => (key === 'expects' ? undefined : value)))

/** "Try it out" would fill in the examples of path and query, and so filter by things that do not exist. */
function withoutExamples(schema: TSchema): object {
  const { properties = {}, ...rest } = published(schema) as Members
  const members = Object.entries(properties).map(([name, { examples: _, ...member }]) => [name, member])
  return { ...rest, properties: Object.fromEntries(members) }
}

const describedAnswers = (response: Record<string, TSchema>): object =>
  Object.fromEntries(
    Object.entries(response).map(([status, schema]) => [
      status,
      { 'x-response-description': STATUS_CODES[status] ?? 'Any problem', ...published(schema) },
    ]),
  )

const idempotencyHeader = {
  type: 'object',
  properties: {
    'idempotency-key': {
      type: 'string',
      maxLength: 255,
      description:
        'Any text of your choice, such as a new UUID. Repeating the request with it is safe for 24 hours',
    },
  },
}
