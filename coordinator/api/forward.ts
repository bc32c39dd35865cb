/**
 * Forwards authenticated requests for routes with `heavy: true` to a worker process, unparsed. A route's
 * `onRequest` hooks run in this process, and the rest of it in the worker (heavy-routes.ts). A request that
 * is small by its route's `smallIf` is not forwarded.
 */
import type { Readable } from 'node:stream'
import { errorCodes, type FastifyRequest } from 'fastify'
import { isSmall } from '../flow/small-work.ts'
import type { ApiServer, RouteContext } from './context.ts'
import { type Forwarded, requestTask } from './heavy-routes.ts'

/** These headers apply only to the worker's response, and are not forwarded. */
const ownHeaders = ['connection', 'content-length', 'date', 'transfer-encoding']

export function forwardHeavyRoutes(app: ApiServer, { database, heavyWork }: RouteContext): void {
  app.addHook('preParsing', async (request, reply, payload) => {
    const { config, url, bodyLimit } = request.routeOptions
    if (!config.heavy) return payload
    const smallIf = config.smallIf?.(request)
    if (smallIf && (await isSmall(database, smallIf))) return payload
    if (Number(request.headers['content-length']) > bodyLimit)
      throw new errorCodes.FST_ERR_CTP_BODY_TOO_LARGE()
    const leaving = new AbortController()
    reply.raw.once('close', () => leaving.abort())
    // The queue and the task have time limits of their own.
    request.socket.setTimeout?.(0)
    const { identity } = request as Partial<FastifyRequest>
    const owner = identity === undefined ? 'public' : (identity.customer_id ?? 'operator')
    const method = request.method === 'HEAD' ? 'GET' : (request.method as Forwarded['method'])
    const turn = { owner, name: `${method} ${url}`, signal: leaving.signal }
    const { status, headers, body } = await heavyWork.run(turn, requestTask, async () => ({
      method,
      url: request.url,
      headers: request.headers,
      id: request.id,
      identity,
      body: method === 'GET' ? undefined : await readBody(payload, bodyLimit),
    }))
    for (const name of ownHeaders) delete headers[name]
    return reply
      .code(status)
      .headers(headers)
      .send(Buffer.from(body.buffer, body.byteOffset, body.length))
  })
}

async function readBody(payload: Readable, bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of payload.iterator({ destroyOnReturn: false })) {
    bytes += chunk.length
    if (bytes > bytesMax) throw new errorCodes.FST_ERR_CTP_BODY_TOO_LARGE()
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
