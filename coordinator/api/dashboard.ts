/** Serves the dashboard at `/`, from the folder that `npm run build` makes. */
import { existsSync } from 'node:fs'
import { join, sep } from 'node:path'
import fastifyStatic from '@fastify/static'
import type { FastifyInstance } from 'fastify'

const notBuilt =
  'The dashboard is not built. Run "npm run build", then start again. The API is at /v1, its reference ' +
  'at /docs.\n'

export async function serveDashboard(app: FastifyInstance, webRoot: string): Promise<void> {
  if (!existsSync(join(webRoot, 'index.html'))) {
    app.get('/', { schema: { hide: true } }, async (_request, reply) =>
      reply.code(503).type('text/plain; charset=utf-8').send(notBuilt),
    )
    return
  }
  // An address that is short enough to type. Relative, because a reverse proxy may serve it below a path.
  for (const [url, index] of [
    ['/manual', 'manual/docs/README.html'],
    ['/manual/', 'docs/README.html'],
  ] as const)
    app.get(url, { schema: { hide: true } }, async (_request, reply) => reply.redirect(index))
  await app.register(fastifyStatic, {
    root: webRoot,
    prefix: '/',
    schemaHide: true,
    preCompressed: true,
    cacheControl: false,
    dotfiles: 'ignore',
    // File names under assets/ change with their content, and index.html refers to the current ones.
    setHeaders: (reply, path) =>
      void reply.header(
        'cache-control',
        path.includes(`${sep}assets${sep}`) ? 'public, max-age=31536000, immutable' : 'no-cache',
      ),
  })
}
