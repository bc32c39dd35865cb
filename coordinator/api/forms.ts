/** Serves all request schemas at /forms.json. The dashboard uses them to build and validate its forms. */

import type { FastifyInstance } from 'fastify'
import { channels } from '../channels/kinds.ts'
import { gatewaySchemas } from '../channels/sms/gateways/config.ts'

/** Must be called before the routes are added, because it collects their schemas. */
export function serveForms(app: FastifyInstance): void {
  const requests: Record<string, unknown> = {}
  app.addHook('onRoute', ({ method, routePath, schema }) => {
    if (method !== 'HEAD') requests[`${method} ${routePath}`] = schema?.body ?? schema?.querystring
  })
  const forms = { requests, channels, gateways: gatewaySchemas }
  app.get('/forms.json', { schema: { hide: true } }, async () => forms)
}
