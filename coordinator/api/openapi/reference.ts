/** Serves the API reference: the OpenAPI document at /openapi.json, and a page at /docs. */
import swagger from '@fastify/swagger'
import swaggerUi from '@fastify/swagger-ui'
import type { FastifyInstance, RouteOptions } from 'fastify'
import { documentOf } from './document.ts'

/**
 * Must be called before the routes are added, because it collects them. The document is built when it is
 * first asked for, which on most coordinators is never.
 */
export function collectReference(app: FastifyInstance, version: string): () => object {
  const routes: RouteOptions[] = []
  app.addHook('onRoute', (route) => {
    if (route.method !== 'HEAD' && !route.schema?.hide) routes.push(route)
  })
  let document: object | undefined
  return () => {
    document ??= documentOf(routes, version)
    return document
  }
}

/** `/` is the root of the host that served the document, which misses a proxy's path prefix. */
function serversAt(publicUrl: string) {
  if (new URL(publicUrl).pathname === '/') return [{ url: '/' }]
  return [{ url: publicUrl }, { url: '/', description: 'Directly, without the reverse proxy' }]
}

export async function serveReference(
  app: FastifyInstance,
  document: () => object,
  setup: { readonly publicUrl: string },
): Promise<void> {
  const withServers = () => ({ ...document(), servers: serversAt(setup.publicUrl) })
  app.get('/openapi.json', { schema: { hide: true } }, async () => withServers())
  // The page's plugin requires this one, whose own document would drop the descriptions beside a `$ref`.
  await app.register(swagger, { mode: 'static', specification: { document: {} as never } })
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
