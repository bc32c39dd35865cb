/** The Fastify setup shared by the coordinator and its worker processes. */

import type { Socket } from 'node:net'
import Fastify, {
  type FastifyReply,
  type FastifyRequest,
  type FastifyServerOptions,
  LogController,
} from 'fastify'
import { uuidv7 } from '../../common/runtime.ts'
import type { DatabaseContext } from '../flow/context.ts'
import { takeJsonOnly } from './body.ts'
import type { ApiServer } from './context.ts'
import { handleEtags } from './etag.ts'
import { describeProblem, handleError } from './problem.ts'
import { limitRequestSize } from './request-size.ts'
import { serializerCompiler } from './serializer.ts'
import { validatorCompiler } from './validation.ts'

export const bodyBytesMax = 256 * 1024
/** The longest path parameter is a UUID. */
const parameterLengthMax = 64
const requestMsMax = 30_000
/** More than the 60 s of common proxies: otherwise a proxy may reuse a connection while we close it. */
const keepAliveMs = 72_000

export function createFramework(context: DatabaseContext): ApiServer {
  const app: ApiServer = Fastify(frameworkOptions(context)).withTypeProvider()
  app.setValidatorCompiler(validatorCompiler)
  app.setSerializerCompiler(serializerCompiler)
  app.setErrorHandler(handleError)
  takeJsonOnly(app, bodyBytesMax)
  limitRequestSize(app)
  handleEtags(app)
  return app
}

function frameworkOptions({ logger, runtime }: DatabaseContext): FastifyServerOptions {
  return {
    loggerInstance: logger as unknown as NonNullable<FastifyServerOptions['loggerInstance']>,
    // `measure` logs each response at debug level instead.
    logController: new LogController({ disableRequestLogging: true }),
    bodyLimit: bodyBytesMax,
    routerOptions: { maxParamLength: parameterLengthMax },
    requestTimeout: requestMsMax,
    // By default, startup fails if a busy machine takes 10 s to load a plugin.
    pluginTimeout: 0,
    keepAliveTimeout: keepAliveMs,
    forceCloseConnections: true,
    genReqId: (request) => safeRequestId(request.headers['x-request-id']) ?? uuidv7(runtime),
    frameworkErrors: (error, request, reply) =>
      void handleError(error, request as FastifyRequest, reply as FastifyReply),
    clientErrorHandler,
  }
}

/** The caller's request id is reused in the log and the response, if it contains only safe characters. */
const safeRequestId = (header: string | string[] | undefined): string | undefined =>
  typeof header === 'string' && /^[A-Za-z0-9._-]{1,64}$/.test(header) ? header : undefined

/** Responds to input that is not valid HTTP, and so never reaches the error handler for requests. */
export function clientErrorHandler(error: NodeJS.ErrnoException, socket: Socket): void {
  if (error.code === 'ECONNRESET' || socket.destroyed) return
  // A browser opens spare connections, and would take this response for that of its next request.
  if (socket.bytesRead === 0) {
    socket.destroy()
    return
  }
  const body = JSON.stringify(describeProblem('REQUEST_INVALID', 'This is not a readable HTTP request'))
  socket.end(
    'HTTP/1.1 400 Bad Request\r\ncontent-type: application/problem+json\r\ncontent-length: ' +
      `${Buffer.byteLength(body)}\r\nconnection: close\r\n\r\n${body}`,
  )
}
