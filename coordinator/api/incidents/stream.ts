/** `GET /v1/stream`: Server-Sent Events, over fetch. */
import type { IncomingHttpHeaders, ServerResponse } from 'node:http'
import { field, Text } from '../../contract/schemas.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { RateLimited } from '../problem.ts'

/** How often the key is rechecked. Most checks hit the cache. */
const checkMs = 1000
const checksPerPing = 15
/** A stream with more unread data is closed. Its client reconnects and reloads everything. */
const unreadBytesMax = 1024 * 1024

const Events = field(
  Text,
  'The event stream',
  'event: incident\ndata: {"id":"01a2091d-8c3a-7739-b734-d7c1c7fde805","code":"K7QX",…}\n\n',
)

export function registerStream(app: ApiServer, context: ApiContext): void {
  app.get(
    '/stream',
    {
      config: { needs: 'read' },
      exposeHeadRoute: false,
      schema: {
        tags: ['stream'],
        operationId: 'streamUpdates',
        summary: 'Stream live updates',
        description:
          'Server-Sent Events named `result`, `monitor`, `incident`, `finding`, `page` and `probe`. ' +
          "`server_finding` is a reporter's warning, and `installation_warning` one about a probe, a " +
          'destination or the installation. Each ' +
          'carries the resource in the same format as its own endpoint. A keep-alive comment is sent ' +
          'every 15 seconds. If the stream ends, reconnect and reload your data, because events may have ' +
          'been missed.',
        produces: ['text/event-stream'],
        response: { 200: Events },
      },
    },
    async (request, reply) => {
      const response = reply.raw
      const stream = openStream(context, response, request.headers)
      const leave = context.live.join(request.identity.customer_id, stream)
      if (leave === undefined) {
        stream.cancel()
        throw new RateLimited('Too many event streams are open on this coordinator', 30)
      }
      reply.hijack()
      const gone = () => {
        leave()
        stream.cancel()
      }
      if (response.destroyed) return gone()
      response.on('close', gone)
      response.writeHead(200, {
        ...reply.getHeaders(),
        'content-type': 'text/event-stream',
        'x-accel-buffering': 'no',
      } as Record<string, string>)
      response.write(': mailscout\n\n')
    },
  )
}

function openStream(context: ApiContext, response: ServerResponse, headers: IncomingHttpHeaders) {
  const { runtime, authenticator } = context
  let cancelCheck = () => {}
  const end = () => {
    cancelCheck()
    response.destroy()
  }
  const write = (text: string) => {
    if (response.destroyed || response.writableEnded) return
    response.write(text)
    if (response.writableLength > unreadBytesMax) end()
  }
  const check = async (count: number) => {
    // A revoked key ends the stream, but a database failure does not.
    const accepted = await authenticator.identify(headers).then(
      (me) => me !== null && !me.session?.must_enrol,
      () => true,
    )
    if (response.destroyed) return
    // End cleanly, or a browser would log an error after sign-out. A client that lags behind is disconnected.
    if (!accepted) return response.writableLength === 0 ? void response.end() : end()
    if (count % checksPerPing === 0) write(': ping\n\n')
    cancelCheck = runtime.setTimer(checkMs, () => void check(count + 1))
  }
  cancelCheck = runtime.setTimer(checkMs, () => void check(1))
  return {
    send: (event: string, data: string) => write(`event: ${event}\ndata: ${data}\n\n`),
    end,
    cancel: () => cancelCheck(),
  }
}
