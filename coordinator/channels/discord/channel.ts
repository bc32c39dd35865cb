import { Type } from 'typebox'
import type { Channel } from '../channel.ts'
import { secretUrl } from '../fields.ts'
import { post, postJson } from '../http/post.ts'
import { parsed } from '../http/verdict.ts'
import { messageOf } from './render.ts'

const Saved = Type.Object({ id: Type.String() })
const Refusal = Type.Object({ code: Type.Number(), message: Type.String() })
const Limited = Type.Object({ retry_after: Type.Number({ minimum: 0 }) })

export const discord: Channel = {
  title: 'Discord',
  fields: {
    address: secretUrl(
      'Webhook URL',
      "From Integrations in the channel's settings",
      'https://discord.com/api/webhooks/…',
    ),
  },
  send({ address }, outgoing, way) {
    const url = new URL(address)
    // Without `wait`, Discord answers 204 even if it has not saved the message.
    url.searchParams.set('wait', 'true')
    return post('discord', postJson(url, messageOf(outgoing)), way, (answer) => {
      // Discord bans an IP address that keeps causing these statuses, which would affect every customer.
      if (answer.status === 401 || answer.status === 404) return { outcome: 'gone' }
      if (answer.status === 403) return { outcome: 'refused' }
      const limited = parsed(Limited, answer)
      if (limited !== undefined) return { retryAfterMs: Math.ceil(limited.retry_after * 1000) }
      if (answer.status === 200 && parsed(Refusal, answer) !== undefined) return { outcome: 'refused' }
      const providerId = parsed(Saved, answer)?.id
      return providerId === undefined
        ? undefined
        : { providerId, said: `${answer.status} message ${providerId}` }
    })
  },
}
