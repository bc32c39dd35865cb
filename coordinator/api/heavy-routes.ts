/** Handles forwarded requests in a worker process, using the same routes on a server that does not listen. */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from 'node:http'
import { inThisProcess, type TaskContext } from '../flow/heavy-work.ts'
import { createInstallation } from '../flow/monitors/installation.ts'
import type { Identity } from './access/auth.ts'
import type { ApiServer, RouteContext } from './context.ts'
import { createFramework } from './framework.ts'
import { registerHeavyPublicRoutes, registerHeavyResources } from './heavy-resources.ts'

export type Forwarded = {
  method: 'GET' | 'POST' | 'PATCH' | 'DELETE'
  url: string
  headers: IncomingHttpHeaders
  id: string
  identity: Identity | undefined
  body: Uint8Array | undefined
}
type Answer = { status: number; headers: OutgoingHttpHeaders; body: Uint8Array }

/** Always set here, so a caller cannot supply it. */
const identityHeader = 'x-forwarded-identity'
const servers = new WeakMap<TaskContext, Promise<ApiServer>>()

export async function answerRequest(context: TaskContext, request: Forwarded): Promise<Answer> {
  const server = servers.get(context) ?? buildServer(context)
  servers.set(context, server)
  const { method, url, id, identity = null, body } = request
  const { 'transfer-encoding': _, 'content-length': __, ...headers } = request.headers
  const response = await (await server).inject({
    method,
    url,
    headers: {
      ...headers,
      'x-request-id': id,
      [identityHeader]: encodeURIComponent(JSON.stringify(identity)),
    },
    ...(body?.length && { payload: Buffer.from(body.buffer, body.byteOffset, body.length) }),
  })
  return { status: response.statusCode, headers: response.headers, body: response.rawPayload }
}

export const requestTask = { module: import.meta.url, run: answerRequest }

async function buildServer(given: TaskContext): Promise<ApiServer> {
  // Reload for each request, because a cache here would not be invalidated by the coordinator's changes.
  const backing = () => createInstallation(given, given.setup)()
  const context: RouteContext = { ...given, backing, heavyWork: inThisProcess(given) }
  const app = createFramework(context)
  app.addHook('onRoute', (route) => {
    route.onRequest = []
    // Compiling the schemas of routes that never run here would double the startup time.
    if (!route.config?.heavy) route.schema = {}
  })
  app.addHook('onRequest', async (request) => {
    request.identity = JSON.parse(decodeURIComponent(String(request.headers[identityHeader])))
  })
  registerHeavyPublicRoutes(app, context)
  await app.register(async (v1) => registerHeavyResources(v1.withTypeProvider(), context), { prefix: '/v1' })
  return app
}
