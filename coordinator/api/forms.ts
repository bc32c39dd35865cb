/** The schemas of all requests at /forms.json. The dashboard builds and checks its forms by them. */

import type { FastifyInstance } from 'fastify'
import { channels } from '../channels/kinds.ts'
import { gatewaySchemas } from '../channels/sms/gateways/config.ts'

/** Call it before the routes are added: it collects them. */
export function serveForms(app: FastifyInstance): void {
  const requests: Record<string, unknown> = {}
  app.addHook('onRoute', ({ method, routePath, schema }) => {
    if (method !== 'HEAD') requests[`${method} ${routePath}`] = schema?.body ?? schema?.querystring
  })
  const forms = { requests, channels, gateways: gatewaySchemas }
  app.get('/forms.json', { schema: { hide: true } }, async () => forms)
}
