/** The API reference, generated from the route schemas: OpenAPI 3.1 at /openapi.json, and a page at /docs. */
import { STATUS_CODES } from 'node:http'
import swagger from '@fastify/swagger'
import swaggerUi from '@fastify/swagger-ui'
import type { FastifyInstance } from 'fastify'
import type { TSchema } from 'typebox'
import { ProblemSchema } from '../contract/schemas.ts'

const description = `Send your API key as \`Authorization: Bearer msk_…\`. On this page, use **Authorize**.

- Times are UTC in ISO 8601. Durations are in seconds (\`_s\`) or milliseconds (\`_ms\`). In a request
  body, a field in seconds also takes text with units, such as \`"1h30"\` or \`"90 min"\`.
- Lists are sorted newest first. To get the next page, pass \`next_cursor\` as \`cursor\`.
- Errors are \`application/problem+json\` with a stable \`code\`.
- A \`POST\` with an \`Idempotency-Key\` can safely be retried for 24 hours. A retry changes nothing and
  returns the original response, with the header \`idempotency-replayed\` and any secrets set to null.
- In field names and paths, \`vantages\` are locations, \`pages\` are notifications, and \`findings\` and
  \`notices\` are warnings.

The examples all describe the same outage: Acme's mail is down for half an hour on 23 November.`

/** In display order: monitoring, alerting, then the installation. */
const tags = {
  monitors: 'What is monitored: round trips, mailbox checks, and SMTP, IMAP and POP3 service checks',
  'mail-systems': 'Named groups of monitors, such as the services of one mail server',
  incidents: 'Outages, each with a start, an end, a short code and an event log',
  findings: 'Warnings: problems that need attention but are not outages',
  domains: 'Deliverability checks of the mail domains that monitors send to',
  pages: 'Alerts and other notifications sent by SMS',
  reports: 'Monthly reports for customers, and usage for billing',
  schedules: 'Who is on call when',
  imports: 'Customers and monitors from a spreadsheet',
  config: 'The configuration as a whole: export and apply',
  'maintenance-windows': 'Planned periods in which tests run but nobody is alerted',
  'status-pages': 'Pages on which the public sees the status of chosen monitors',
  'status-updates': 'What people write on a status page: about an incident, or as a notice',
  branding: "The operator's name and logo, for reports and status pages",
  contacts: 'The people to alert, and how each is reached',
  'escalation-policies': 'Who is alerted, and when',
  'sms-tests': 'Test SMS, to verify that alerts reach a phone',
  customers: 'The organizations whose mail is monitored',
  'service-levels': 'The limits and defaults that apply to a customer',
  settings: "SMS gateways, accounts, reference servers and the operator's own destinations",
  people: 'Who can sign in to the dashboard',
  'api-keys': 'Keys for this API',
  me: 'The current API key, browser session and account',
  responder: 'Downloads of the responder, which replies to test messages. No API key is needed',
  reporters: 'Optional programs on mail servers, which report the queue and what became of test messages',
  probes: 'The programs that run the tests, one at each location',
  readiness: 'A checklist of problems that would prevent an alert',
  'audit-log': 'Who changed what',
  stream: 'Live updates as Server-Sent Events',
  operations: 'Health checks and metrics of this coordinator. No API key is needed',
}

/** Without `servers`, clients send requests to the root of the host, which misses a proxy's path prefix. */
function serversAt(publicUrl: string) {
  if (new URL(publicUrl).pathname === '/') return {}
  return { servers: [{ url: publicUrl }, { url: '/', description: 'Directly, without the reverse proxy' }] }
}

/** Must be called before the routes are added, because it collects their schemas. */
export async function collectReference(app: FastifyInstance, version: string): Promise<void> {
  await app.register(swagger, {
    openapi: {
      openapi: '3.1.0',
      info: { title: 'Mailscout', version, description },
      tags: Object.entries(tags).map(([name, description]) => ({ name, description })),
      components: {
        securitySchemes: {
          key: { type: 'http', scheme: 'bearer', description: 'An API key: msk_…' },
          reporter: { type: 'http', scheme: 'bearer', description: "A reporter's token: msr_…" },
        },
      },
    },
    transform: ({ schema = {}, url, route }) => {
      const { params, querystring, body, response = {}, ...text } = schema as RouteSchema
      const isVersioned = url.startsWith('/v1')
      const isReport = route.config?.takesReporterToken === true
      const needsKey = isVersioned && !isReport
      const parts = {
        ...(params && { params: withoutExamples(params) }),
        ...(querystring && { querystring: withoutExamples(querystring) }),
        ...(body && { body: published(body) }),
        ...(needsKey && route.method === 'POST' && { headers: idempotencyHeader }),
        ...(needsKey && { security: [{ key: [] }] }),
        ...(isReport && { security: [{ reporter: [] }] }),
        response: describedAnswers(isVersioned ? { ...response, default: ProblemSchema } : response),
      }
      return { schema: { ...text, ...parts }, url }
    },
  })
}

/** Must be called after the routes are added. */
export async function serveReference(
  app: FastifyInstance,
  setup: { readonly publicUrl: string },
): Promise<void> {
  const withServers = (document: object) => ({ ...document, ...serversAt(setup.publicUrl) })
  app.get('/openapi.json', { schema: { hide: true } }, async () => withServers(app.swagger()))
  await app.register(swaggerUi, {
    routePrefix: '/docs',
    // The plugin's links and its redirect are absolute paths. Relative ones also work below a proxy's prefix.
    indexPrefix: '.',
    uiHooks: {
      onRequest(request, reply, done) {
        if (request.routeOptions.url === '/docs/static/index.html') reply.redirect('../')
        else done()
      },
    },
    transformSpecification: withServers,
    transformSpecificationClone: false,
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

/** Strips functions and `expects`, which serve validation errors and do not belong in the reference. */
const published = (schema: TSchema): object =>
  JSON.parse(JSON.stringify(schema, (key, value) => (key === 'expects' ? undefined : value)))

/** "Try it out" would prefill path and query parameters with the examples, which match no real resource. */
function withoutExamples(schema: TSchema): object {
  const { properties = {}, ...rest } = published(schema) as Members
  const members = Object.entries(properties).map(([name, { examples: _, ...member }]) => [name, member])
  return { ...rest, properties: Object.fromEntries(members) }
}

const describedAnswers = (response: Record<string, TSchema>): object =>
  Object.fromEntries(
    Object.entries(response).map(([status, schema]) => [
      status,
      { 'x-response-description': STATUS_CODES[status] ?? 'Error', ...published(schema) },
    ]),
  )

const idempotencyHeader = {
  type: 'object',
  properties: {
    'idempotency-key': {
      type: 'string',
      maxLength: 255,
      description:
        'A unique string, such as a new UUID. Retrying the request with the same value is safe for 24 hours',
    },
  },
}
