/** JSON events, signed as in Standard Webhooks (standardwebhooks.com). */
import { createHmac } from 'node:crypto'
import type { Runtime } from '../../../common/runtime.ts'
import type { Channel } from '../channel.ts'
import { matching, secretUrl } from '../fields.ts'
import { isWebPage } from '../http/error-in-body.ts'
import { outcomeOf, post, postJson, type ResponseReader } from '../http/post.ts'
import { eventOf } from './render.ts'

const prefix = 'whsec_'

export const newSigningSecret = (runtime: Runtime): string =>
  prefix + Buffer.from(runtime.randomBytes(32)).toString('base64')

export const webhook: Channel = {
  title: 'Webhook',
  fields: {
    address: secretUrl(
      'URL',
      'It receives every event as a signed JSON request',
      'https://tickets.example/hook',
    ),
    secret: {
      title: 'Signing secret',
      description: 'Leave it empty to have one generated and shown once',
      example: 'whsec_…',
      optional: true,
      secret: true,
      read: matching(/^whsec_[A-Za-z0-9+/]{32,86}={0,2}$/, 'whsec_ followed by 24 to 64 bytes in base64'),
    },
  },
  async send({ address, secret = '' }, outgoing, way) {
    const request = postJson(address, eventOf(outgoing))
    const timestamp = String(Math.floor(way.runtime.wallMs() / 1000))
    const signature = createHmac('sha256', Buffer.from(secret.slice(prefix.length), 'base64'))
      .update(`${outgoing.id}.${timestamp}.${request.body}`)
      .digest('base64')
    const signed = {
      'webhook-id': outgoing.id,
      'webhook-timestamp': timestamp,
      'webhook-signature': `v1,${signature}`,
    }
    return await post('webhook', { ...request, headers: { ...request.headers, ...signed } }, way, read)
  },
}

const read: ResponseReader = (answer) => {
  const outcome = outcomeOf(answer.status)
  // The receiver may be fixed, so every error status but 410 is retried.
  if (outcome === 'refused') return { outcome: 'unavailable' }
  // Unlike a provider's API, somebody's own script may well respond with a page.
  return outcome === 'accepted' && isWebPage(answer) ? { outcome, said: String(answer.status) } : undefined
}
