/** A Microsoft Teams workflow that posts to a channel when it receives a webhook request. */
import type { Channel } from '../channel.ts'
import { secretUrl } from '../fields.ts'
import { post, postJson } from '../http/post.ts'
import { cardOf } from './render.ts'

export const teams: Channel = {
  title: 'Microsoft Teams',
  fields: {
    address: secretUrl(
      'Workflow URL',
      'The URL of a workflow that posts to a channel when it receives a webhook request',
      'https://….powerplatform.com/…',
    ),
  },
  send: ({ address }, outgoing, way) =>
    post('teams', postJson(address, cardOf(outgoing)), way, ({ status }) =>
      status === 202
        ? { said: '202 The workflow has started. Only the channel shows whether it posted the card.' }
        : undefined,
    ),
}
