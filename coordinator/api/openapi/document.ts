/** The OpenAPI 3.1 document, generated from the routes' schemas. */
import type { RouteOptions } from 'fastify'
import { headerComponents } from './headers.ts'
import { operationOf, securitySchemes } from './operation.ts'
import { problemResponses } from './problems.ts'
import { SchemaPublisher } from './schemas.ts'
import { webhookParameters, webhookResponses, webhooksOf } from './webhooks.ts'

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
  corrections: "An operator's rulings on whether a past incident, or a period of lost mail, was an outage",
  findings: 'Warnings: problems that need attention but are not outages',
  domains: 'Deliverability checks of the mail domains that monitors send to',
  'report-domains': 'The DMARC and TLS reports that other providers send about a domain',
  pages: 'Alerts and other notifications sent by SMS',
  reports: 'Monthly reports for customers, and usage for billing',
  schedules: 'Who is on call when',
  imports: 'Customers and monitors from a spreadsheet',
  config: 'The configuration as a whole: export and apply',
  'maintenance-windows': 'Planned periods in which tests run but nobody is alerted',
  'server-windows': "The operator's maintenance across customers, by label or by server",
  'status-pages': 'Pages on which the public sees the status of chosen monitors',
  'status-updates': 'What people write on a status page: about an incident, or as a notice',
  backups: 'The automatic backups, and the notices of restores',
  branding: "The operator's name and logo, as customers see them",
  contacts: 'The people to alert, and how each is reached',
  'escalation-policies': 'Who is alerted, and when',
  'sms-tests': 'Test SMS, to verify that alerts reach a phone',
  customers: 'The organizations whose mail is monitored',
  'service-levels': 'The limits and defaults that apply to a customer',
  settings: "SMS gateways, accounts, reference servers and the operator's own destinations",
  deletions: 'Deleted customers and contacts, and their erasure from the history',
  people: 'Who can sign in to the dashboard',
  'api-keys': 'Keys for this API',
  me: 'The current API key, browser session and account',
  responder: 'Downloads of the responder, which replies to test messages. No API key is needed',
  reporters: 'Optional programs on mail servers, which report the queue and what became of test messages',
  probes: 'The programs that run the tests, one at each location',
  readiness: 'A checklist of problems that would prevent an alert',
  'audit-log': 'Who changed what',
  stream: 'Live updates as Server-Sent Events',
  webhooks: 'The signed requests that a contact method of the kind `webhook` receives',
  operations: 'Health checks and metrics of this coordinator. No API key is needed',
}

export function documentOf(routes: readonly RouteOptions[], version: string): object {
  const schemas = new SchemaPublisher()
  const paths: Record<string, object> = {}
  for (const route of routes) {
    const path = route.url.replaceAll(/:(\w+)/g, '{$1}')
    paths[path] = { ...paths[path], [String(route.method).toLowerCase()]: operationOf(route, schemas) }
  }
  const webhooks = webhooksOf(schemas)
  const responses = { ...problemResponses(schemas), ...webhookResponses }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Mailscout',
      version,
      description,
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    tags: Object.entries(tags).map(([name, description]) => ({ name, description })),
    paths,
    webhooks,
    components: {
      securitySchemes,
      parameters: { ...headerComponents.parameters, ...webhookParameters },
      headers: headerComponents.headers,
      responses,
      schemas: schemas.components(),
    },
  }
}
