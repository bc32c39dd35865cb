/**
 * Callbacks for providers' delivery receipts, replies and key presses. Instead of an API key, the URL
 * contains a token, and some providers sign their requests. Errors have no body, because a provider may
 * forward it as an SMS.
 */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { callbackPath } from '../../../channels/callback-urls.ts'
import type { Callback } from '../../../channels/http/callback.ts'
import { keyPath } from '../../../channels/voice/callbacks.ts'
import { withRetry } from '../../../store/db/retry.ts'
import type { ApiContext, ApiServer } from '../../context.ts'
import { problemOf, RateLimited } from '../../problem.ts'
import { TokenBuckets } from '../../rate-limit.ts'
import { type Address, type FindSender, senderOfKey, senderOfReceipt, senderOfReply } from './senders.ts'

/** The longest SMS that Twilio forwards has 1,600 characters, each up to 9 bytes when form-encoded. */
export const bodyLimit = 32 * 1024
/** Separate buckets, so that requests without a valid token cannot exhaust a provider's limit. */
export const callbackRates = {
  stranger: { burst: 30, perSecond: 0.5 },
  message: { burst: 30, perSecond: 0.5 },
  replies: { burst: 300, perSecond: 20 },
}

type Addressed = { Params: Partial<Address> }

export function registerCallbacks(root: ApiServer, context: ApiContext): void {
  const { runtime, callbackUrls, settings } = context
  const strangers = new TokenBuckets(callbackRates.stranger)
  const messages = new TokenBuckets(callbackRates.message)
  const admit = (buckets: TokenBuckets, name: string) => {
    const allowed = buckets.take(name, runtime.monotonicMs())
    if (!allowed.taken) throw new RateLimited('Too many requests', allowed.retryAfterS)
  }

  function serve(app: ApiServer, url: string, findSender: FindSender, buckets: TokenBuckets): void {
    const senderOf = ({ params: { id = '', token = '' } }: FastifyRequest<Addressed>) =>
      findSender(context, { id, token })
    app.route<Addressed>({
      url,
      bodyLimit,
      // A reply in UCS-2 stays percent-encoded, with six characters for each.
      config: { textMax: bodyLimit },
      schema: { hide: true },
      method: ['GET', 'POST'],
      // Runs before the body is read.
      async onRequest(request, reply) {
        if (senderOf(request) !== undefined) return admit(buckets, request.params.token ?? '')
        admit(strangers, request.client.network)
        return reply.code(404).send()
      },
      async handler(request, reply) {
        const sender = senderOf(request)
        // A provider signs the URL that it calls, which during a change of address may be either.
        const { from = null, to = null } = settings.addressChange ?? {}
        const callback = [callbackUrls?.publicUrl ?? '', from, to]
          .flatMap((base) => (base === null ? [] : callbackOf(request, base)))
          .find((one) => sender?.isAuthentic(one))
        if (sender === undefined || callback === undefined) {
          request.log.warn(
            { sender: sender?.name },
            "a provider's signature is wrong: check PUBLIC_URL and the secrets",
          )
          return reply.code(403).send()
        }
        const { status, xml } = await withRetry(runtime, () => sender.handle(callback))
        return reply
          .code(status)
          .type(xml === undefined ? 'text/plain' : 'text/xml')
          .send(xml)
      },
    })
  }

  root.register(
    async (plain) => {
      const app: ApiServer = plain.withTypeProvider()
      app.addContentTypeParser('application/x-www-form-urlencoded', { parseAs: 'string' }, (_, body, done) =>
        done(null, new URLSearchParams(String(body))),
      )
      app.setErrorHandler(showError)
      app.addHook('onRequest', async (_, reply) => void reply.header('cache-control', 'no-store'))
      serve(app, '/:token', senderOfReply, new TokenBuckets(callbackRates.replies))
      serve(app, '/:id/:token', senderOfReceipt, messages)
      serve(app, `/:id/:token${keyPath}`, senderOfKey, messages)
      serve(app, '/*', () => undefined, strangers)
    },
    { prefix: callbackPath },
  )
}

function callbackOf({ url, headers, body }: FastifyRequest, publicUrl: string): Callback {
  // Vonage can also post JSON.
  const fields = () =>
    Object.entries(body ?? {}).map(([name, value]): [string, string] => [
      name,
      typeof value === 'string' ? value : JSON.stringify(value),
    ])
  return {
    url: publicUrl + url,
    headers,
    query: new URLSearchParams(/\?(.*)/s.exec(url)?.[1]),
    body: body instanceof URLSearchParams ? body : new URLSearchParams(fields()),
  }
}

function showError(error: unknown, request: FastifyRequest, reply: FastifyReply): FastifyReply {
  const { status, code } = problemOf(error, request.id)
  if (status >= 500) request.log.error({ err: error, code }, "a provider's callback failed")
  if (error instanceof RateLimited) reply.header('retry-after', String(error.retryAfterS))
  return reply.code(status).send()
}
