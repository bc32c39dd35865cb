/** Telegram, through the customer's own bot. */
import { Type } from 'typebox'
import type { Channel, Sent } from '../channel.ts'
import { matching, serverUrl } from '../fields.ts'
import { post, postJson } from '../http/post.ts'
import { parsed } from '../http/verdict.ts'
import { messageOf } from './render.ts'

const Parameters = Type.Object({
  retry_after: Type.Optional(Type.Number({ minimum: 0 })),
  migrate_to_chat_id: Type.Optional(Type.Number()),
})
const Response = Type.Object({
  ok: Type.Boolean(),
  description: Type.Optional(Type.String()),
  parameters: Type.Optional(Parameters),
  result: Type.Optional(Type.Object({ message_id: Type.Number() })),
})

const gone = /^Unauthorized|chat not found|was deleted|was blocked|was kicked|is deactivated/i

export const telegram: Channel = {
  title: 'Telegram',
  fields: {
    address: {
      title: 'Chat ID',
      description: 'Write to the bot first, or add it to the group',
      example: '-1001234567890',
      read: matching(/^(-?\d{1,20}|@\w{4,32})$/, "a chat ID like -1001234567890, or a channel's @name"),
    },
    token: {
      title: 'Bot token',
      description: 'From @BotFather',
      example: '123456:ABC…',
      secret: true,
      read: (typed) => matching(/^\d+:[\w-]+$/, 'a bot token like 123456:ABC-DEF')(typed.replace(/^bot/, '')),
    },
    url: serverUrl('Only for a Bot API server of your own', 'https://api.telegram.org'),
  },
  async send({ address, token, url = 'https://api.telegram.org' }, outgoing, way) {
    let movedTo: number | undefined
    const sendToChat = (chat: string) =>
      post(
        'telegram',
        postJson(`${url}/bot${token}/sendMessage`, messageOf(chat, outgoing)),
        way,
        (answer) => {
          const response = parsed(Response, answer)
          if (response === undefined) return answer.status === 200 ? { outcome: 'unknown' } : undefined
          const { ok, description = '', parameters, result } = response
          if (ok) return { providerId: result && String(result.message_id), said: `${answer.status} ok` }
          movedTo = parameters?.migrate_to_chat_id
          const sent: Partial<Sent> = { said: `${answer.status} ${description}` }
          if (answer.status === 200) sent.outcome = 'refused'
          if (gone.test(description)) sent.outcome = 'gone'
          if (/is too long/i.test(description)) sent.cause = 'content'
          if (parameters?.retry_after !== undefined) sent.retryAfterMs = parameters.retry_after * 1000
          return sent
        },
      )
    const sent = await sendToChat(address)
    // A group gets a new ID when it becomes a supergroup, and the old one keeps pointing to it.
    return movedTo === undefined ? sent : await sendToChat(String(movedTo))
  },
}
