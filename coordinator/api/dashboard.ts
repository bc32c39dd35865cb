/** Serves the dashboard at `/` and the manual at `/manual`, from the folder that `npm run build` makes. */
import { existsSync } from 'node:fs'
import { join, sep } from 'node:path'
import fastifyStatic from '@fastify/static'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'

const notBuilt =
  'The dashboard is not built. Run "npm run build", then start again. The API is at /v1, its reference ' +
  'at /docs.\n'

const contents = '/manual/docs/README.html'

export async function serveDashboard(app: FastifyInstance, webRoot: string): Promise<void> {
  if (!existsSync(join(webRoot, 'index.html'))) {
    app.get('/', { schema: { hide: true } }, async (_request, reply) =>
      reply.code(503).type('text/plain; charset=utf-8').send(notBuilt),
    )
    return
  }
  const serve = (scope: FastifyInstance, root: string) =>
    scope.register(fastifyStatic, {
      root,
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
  app.get('/manual', { schema: { hide: true } }, showContents)
  await app.register(
    async (manual) => {
      await serve(manual, join(webRoot, 'manual'))
      manual.setNotFoundHandler(showContents)
    },
    { prefix: '/manual' },
  )
  await serve(app, webRoot)
}

/** For a typed address or an outdated bookmark. Relative, because a reverse proxy may add a path. */
async function showContents({ url }: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
  const [path = ''] = url.split('?')
  if (path === contents) return reply.code(404).type('text/plain; charset=utf-8').send(notBuilt)
  return reply.redirect(`${'../'.repeat(path.split('/').length - 2)}${contents.slice(1)}`)
}
