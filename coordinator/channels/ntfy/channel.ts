/** JSON is posted to the ntfy server's root, because at the topic's URL it would become the message text. */
import { createHash } from 'node:crypto'
import { Type } from 'typebox'
import { accountKeys, publicNtfyKey } from '../../core/notifications/accounts.ts'
import { causesByCode, isAccountCause } from '../../core/notifications/blame.ts'
import type { Channel } from '../channel.ts'
import { matching, readUrl } from '../fields.ts'
import { post, postJson } from '../http/post.ts'
import { parsed } from '../http/verdict.ts'
import { publicationOf } from './render.ts'
import { topicOf } from './topic.ts'

const Published = Type.Object({ id: Type.String() })
const Refusal = Type.Object({ error: Type.String(), code: Type.Optional(Type.Number()) })

const causeOfCode = causesByCode({
  content: [40014, 41301, 41303],
  address: [40009, 40010, 40101, 40301],
  limit: [42908],
  outage: [42901, 42909, 42911],
})

/** Hashed, because the server may be a customer's. */
const keyOf = ({ host, hostname }: URL): string =>
  hostname === 'ntfy.sh'
    ? publicNtfyKey
    : accountKeys.ntfy + createHash('sha256').update(host).digest('hex').slice(0, 16)

export const ntfy: Channel = {
  title: 'Push message (ntfy)',
  fields: {
    address: {
      title: 'Topic URL',
      description:
        'Subscribe to this topic in the ntfy app. Anybody who knows a public topic can read it, so choose ' +
        'a name that is hard to guess',
      example: 'https://ntfy.sh/mail-alerts-7f3k9q',
      secret: true,
      read(typed) {
        // The ntfy apps show a topic without its scheme.
        const text = /^[\w.-]+(:\d+)?\//.test(typed) ? `https://${typed}` : typed
        const url = readUrl(text, { pathMayHaveAt: false })
        url.pathname = url.pathname.replace(/\/+$/, '')
        if (/\/[\w-]{1,64}$/.test(url.pathname)) return url.href
        throw new Error('must end with the topic (letters, digits, - and _), like https://ntfy.sh/mytopic')
      },
    },
    token: {
      title: 'Access token',
      description: 'Only for a protected topic',
      example: 'tk_…',
      optional: true,
      secret: true,
      read: matching(/^[!-~]{1,500}$/, 'ASCII without spaces'),
    },
  },
  async send(destination, outgoing, way) {
    const { root, topic, login } = topicOf(destination)
    const sent = await post('ntfy', postJson(root, publicationOf(topic, outgoing), login), way, (answer) => {
      const refusal = parsed(Refusal, answer)
      if (refusal !== undefined)
        return { said: `${answer.status} ${refusal.error}`, cause: causeOfCode(refusal.code) }
      if (answer.status !== 200) return undefined
      const providerId = parsed(Published, answer)?.id
      return providerId === undefined
        ? { outcome: 'refused', said: '200, but the response is not that of an ntfy server' }
        : { providerId, said: `200 published as ${providerId}` }
    })
    // Without a login, a server's limits are for our IP address, and so all customers share them.
    if (destination.token === undefined && root.username + root.password === '')
      return { ...sent, carrier: keyOf(root) }
    return isAccountCause(sent.cause) ? { ...sent, cause: undefined } : sent
  },
}
