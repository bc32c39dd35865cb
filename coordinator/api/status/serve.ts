/** Serves status pages from memory: below `/status`, and on their own hosts, which serve nothing else. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { errorMessage } from '../../../common/errors.ts'
import {
  fileNames,
  hostNameOf,
  isReservedHost,
  keyOf,
  pathOnHost,
  statusPath,
} from '../../core/status/address.ts'
import type { PageAddress } from '../../store/status/pages.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { Copies } from './copies.ts'
import { Directory } from './directory.ts'
import { type File, type Files, logoFile, notFound, unavailable } from './files.ts'
import { statusTask } from './read-status.ts'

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
    const page = hosted ?? directory.byKey.get(key)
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

function createSite({ database, runtime, logger, heavyWork }: ApiContext) {
  const directory = new Directory({ database, runtime, logger }, (id) => copies.forget(id))
  const copies: Copies<Files> = new Copies(runtime, async (id) => {
    const page = directory.byId.get(id)
    if (page === undefined) return null
    try {
      const turn = { owner: page.customer_id, name: 'status page' }
      return await heavyWork.run(turn, statusTask, () => ({ page, branding: directory.branding }))
    } catch (error) {
      logger.warn({ status_page_id: id, reason: errorMessage(error) }, 'could not read a status page')
      throw error
    }
  })
  /** One logo for all pages. */
  const logos = new WeakMap<object, File>()

  function fileOf(page: PageAddress, name: string): File | Promise<File> {
    const { branding } = directory
    if (name === fileNames.logo) {
      const logo = logos.get(branding) ?? (branding.logo === null ? notFound : logoFile(branding.logo))
      logos.set(branding, logo)
      return logo
    }
    const files = copies.get(page.id, page.customer_id)
    if (!(files instanceof Promise)) return files.get(name) ?? notFound
    return files
      .catch(() => null)
      .then((found) => {
        // While the visitor waited, the page may have been withdrawn or given a new link.
        const now = directory.byId.get(page.id)
        if (!now?.published || now.slug !== page.slug || now.token !== page.token) return notFound
        return found === null ? unavailable : (found.get(name) ?? notFound)
      })
  }
  return { directory, fileOf }
}

function send({ headers }: IncomingMessage, response: ServerResponse, file: File): void {
  const takesGzip = /\bgzip\b(?!\s*;\s*q=0(?![.\d]*[1-9]))/.test(headers['accept-encoding'] ?? '')
  const { status, headers: prepared, body } = takesGzip ? file.gzip : file.plain
  const isCached = prepared.etag !== undefined && headers['if-none-match'] === prepared.etag
  response.writeHead(isCached ? 304 : status, prepared).end(isCached ? undefined : body)
}
