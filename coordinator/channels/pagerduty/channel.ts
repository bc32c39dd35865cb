/** PagerDuty, Events API v2. */
import type { Channel } from '../channel.ts'
import { matching, serverUrl } from '../fields.ts'
import { post, postJson } from '../http/post.ts'
import { eventsOf } from './render.ts'

export const pagerduty: Channel = {
  title: 'PagerDuty',
  fields: {
    address: {
      title: 'Integration key',
      description: 'Of an Events API v2 integration of the service',
      example: '32 letters and digits',
      secret: true,
      read: matching(/^[A-Za-z0-9]{32}$/, 'an integration key of 32 letters and digits'),
    },
    url: serverUrl('Only for an account in the EU region', 'https://events.eu.pagerduty.com'),
  },
  async send({ address, url = 'https://events.pagerduty.com' }, outgoing, way) {
    const enqueue = (event: object) =>
      post(
        'pagerduty',
        postJson(`${url.replace(/\/v2\/enqueue$/, '')}/v2/enqueue`, { routing_key: address, ...event }),
        way,
      )
    const [first, second] = eventsOf(outgoing)
    const sent = await enqueue(first)
    return second === undefined || sent.outcome !== 'accepted' ? sent : await enqueue(second)
  },
}
