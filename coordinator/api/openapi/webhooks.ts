/** The requests that Mailscout sends to a webhook, as the `webhooks` of the OpenAPI document. */
import { webhookEvents } from '../../contract/notifications/webhooks.ts'
import { camelCase } from '../../core/text/camel-case.ts'
import type { SchemaPublisher } from './schemas.ts'

const signatureHeaders = {
  'webhook-id': 'The same for every attempt. An event can arrive twice',
  'webhook-timestamp': "This attempt's time, in Unix seconds",
  'webhook-signature':
    'As in Standard Webhooks: `v1,` and the base64 HMAC-SHA256 of `ID.TIMESTAMP.BODY`, keyed with the ' +
    'decoded secret after `whsec_`',
}

/** For `components.parameters`. */
export const webhookParameters = Object.fromEntries(
  Object.entries(signatureHeaders).map(([name, description]) => [
    name,
    { name, in: 'header', required: true, description, schema: { type: 'string' } },
  ]),
)

/** For `components.responses`. */
export const webhookResponses = {
  WebhookAccepted: { description: 'Accepted, if it comes within 10 seconds. Other responses are retried' },
  WebhookGone: { description: 'Disables the webhook' },
}

export function webhooksOf(schemas: SchemaPublisher): object {
  const parameters = Object.keys(signatureHeaders).map((name) => ({
    $ref: `#/components/parameters/${name}`,
  }))
  const responses = {
    '2XX': { $ref: '#/components/responses/WebhookAccepted' },
    410: { $ref: '#/components/responses/WebhookGone' },
  }
  return Object.fromEntries(
    webhookEvents.map(({ type, summary, schema }) => {
      const requestBody = {
        required: true,
        content: { 'application/json': { schema: schemas.publish(schema) } },
      }
      const operationId = camelCase(`on ${type}`)
      return [
        type,
        {
          post: {
            tags: ['webhooks'],
            operationId,
            summary,
            security: [],
            parameters,
            requestBody,
            responses,
          },
        },
      ]
    }),
  )
}
