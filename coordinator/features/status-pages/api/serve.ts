/** Serves status pages from memory: below `/status`, and on their own hosts, which serve nothing else. */

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { ApiContext, ApiServer } from '../../../api/context.ts'
import type { File } from '../../../api/prepared-file.ts'
import { hostNameOf, isReservedHost, keyOf, pathOnHost, statusPath } from '../core/address.ts'
import type { PageAddress } from '../store/pages.ts'
import { notFound } from './files.ts'
import { createSite } from './site.ts'

declare module 'fastify' {
  interface FastifyInstance {
    /** For WebSocket upgrades, which bypass the hooks. */
    isForStatusHost(request: IncomingMessage): boolean
  }
}

/** Must be called before any other hook is added. */
export async function serveStatusPages(app: ApiServer, context: ApiContext): Promise<void> {
  const { directory, fileOf } = createSite(context)
  app.addHook('onClose', await directory.follow())

  const pageOfHost = ({ headers }: IncomingMessage): PageAddress | undefined => {
    if (directory.byHost.size === 0) return undefined
    const host = hostNameOf(headers.host ?? '')
    const page = directory.byHost.get(host)
    // The public URL may have moved to this host after the page was saved.
    return page && !isReservedHost(host, context.setup.publicUrl) ? page : undefined
  }
  app.decorate('isForStatusHost', (request: IncomingMessage) => pageOfHost(request) !== undefined)

  /** Returns false if the request is not for a status page. */
  function answer(request: IncomingMessage, response: ServerResponse): boolean {
    const hosted = pageOfHost(request)
    const url = request.url ?? ''
    if (hosted === undefined && !url.startsWith(`${statusPath}/`)) return false
    const [path = ''] = url.split('?', 1)
    const key = path.split('/', 3)[2] ?? ''
    const page = hosted ?? directory.byKey.get(key.toLowerCase())
    const base = hosted ? pathOnHost(hosted) : `${statusPath}/${key}/`
    const isRead = request.method === 'GET' || request.method === 'HEAD'
    if (!page?.published || !isRead || !`${path}/`.startsWith(base)) send(request, response, notFound)
    // Relative, because a proxy may add a path prefix.
    else if (path.length < base.length) response.writeHead(302, { location: `${keyOf(page)}/` }).end()
    else {
      const file = fileOf(page, path.slice(base.length))
      if (file instanceof Promise) void file.then((found) => send(request, response, found))
      else send(request, response, file)
    }
    return true
  }

  // Bypass Fastify, whose request id, logger and metrics cost more than sending a prepared page.
  app.server.off('request', app.routing).on('request', (request, response) => {
    if (!answer(request, response)) app.routing(request, response)
  })
  // Covers requests that bypass that server: injected ones, and those to a second listening address.
  app.addHook('onRequest', (request, reply, next) => {
    if (answer(request.raw, reply.raw)) reply.hijack()
    else next()
  })
}

function send({ headers }: IncomingMessage, response: ServerResponse, file: File): void {
  const takesGzip = /\bgzip\b(?!\s*;\s*q=0(?![.\d]*[1-9]))/.test(headers['accept-encoding'] ?? '')
  const { status, headers: prepared, body } = takesGzip ? file.gzip : file.plain
  const isCached = prepared.etag !== undefined && headers['if-none-match'] === prepared.etag
  response.writeHead(isCached ? 304 : status, prepared).end(isCached ? undefined : body)
}
