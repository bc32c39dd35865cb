import type { Channel } from '../channel.ts'
import { secretUrl } from '../fields.ts'
import { post, postJson } from '../http/post.ts'
import { postOf } from './render.ts'

/** Slack's error codes for a webhook, channel or workspace that no longer exists. The HTTP status varies. */
const gone = [
  'invalid_token',
  'no_active_hooks',
  'no_service',
  'no_service_id',
  'no_team',
  'team_disabled',
  'channel_not_found',
  'channel_is_archived',
]
const errorCode = /^[a-z]+(_[a-z]+)+$/

export const slack: Channel = {
  title: 'Slack or Mattermost',
  fields: {
    address: secretUrl(
      'Webhook URL',
      'The URL of an incoming webhook for the channel',
      'https://hooks.slack.com/services/…',
    ),
  },
  send: ({ address }, outgoing, way) =>
    post('slack', postJson(address, postOf(outgoing)), way, ({ status, body }) => {
      if (gone.includes(body.trim())) return { outcome: 'gone' }
      return status === 200 && errorCode.test(body.trim()) ? { outcome: 'refused' } : undefined
    }),
}
