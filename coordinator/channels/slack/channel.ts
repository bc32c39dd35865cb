import type { Channel } from '../channel.ts'
import { secretUrl } from '../fields.ts'
import { post, postJson } from '../http/post.ts'
import { postOf } from './render.ts'

/** Slack's error codes for a webhook, channel or workspace that no longer exists. The HTTP status varies. */
const gone =
  /^(invalid_token|no_service|no_service_id|no_team|team_disabled|channel_not_found|channel_is_archived)$/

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
    post('slack', postJson(address, postOf(outgoing)), way, ({ status, body }) =>
      status >= 400 && gone.test(body.trim()) ? { outcome: 'gone' } : undefined,
    ),
}
