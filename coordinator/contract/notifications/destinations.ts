/** A contact method or an operator destination. Each channel validates which fields its kind accepts. */
import { Type } from 'typebox'
import { channelKinds } from '../../core/notifications/channels.ts'
import { nameSchemas } from '../names.ts'
import { field, MethodId, oneOf, orNull, query, Time, Truth } from '../schemas.ts'

const kind = field(oneOf(...channelKinds), 'The channel', 'sms')
const address = Type.String({
  maxLength: 1000,
  expects: 'a phone number, URL or other address',
  description:
    "`sms`, `voice`: the phone number with + and country code, or in the national format of the customer's " +
    '`country`. `email`: the address. `telegram`: the chat ID. `pagerduty`: the integration key. ' +
    'Others: the URL. URLs and keys are secret: responses show a mask, and sending it back keeps the address',
  examples: ['+61412345678'],
})
const Extra = Type.String({ maxLength: 1000, expects: 'text of up to 1,000 characters' })
const token = field(
  Extra,
  "`telegram`: the bot's token. `ntfy`: an access token, if needed. Shown masked",
  '********',
)
const url = field(
  Extra,
  "`telegram`, `pagerduty`: another API server than the provider's",
  'https://events.eu.pagerduty.com',
)
const secret = field(
  orNull(Extra),
  '`webhook`: the signing secret. If none is given for a new URL, one is generated and shown in that ' +
    'response only; later responses have null',
  null,
)
const notice = field(orNull(Extra), 'Why alerts may not reach it; null if no problem is known', null)
const disabled = field(Truth, 'It is gone for good. A successful test message enables it again', false)
const answered_at = field(
  Time,
  'When a notification to it was last answered by its link, a reply or a key press. Absent if none was',
  '2026-10-05T08:40:41.002Z',
)
const test_received_at = field(
  Time,
  '`sms`: when the latest test SMS that arrived at this number was sent, also as the test of a gateway or ' +
    'of another contact. Absent if none has',
  '2026-10-05T08:40:12.417Z',
)
const monthly_test = Type.Optional(
  field(Truth, 'Send it a test alert every 30 days, on a working day. Default: false', false),
)

const ignored = ' (ignored in a request)'

export const NewDestination = query({
  kind,
  address,
  token: Type.Optional(token),
  url: Type.Optional(url),
  secret: Type.Optional(secret),
  monthly_test,
  id: Type.Optional(field(MethodId, 'The method that this one replaces, and whose secrets it may keep')),
  notice: Type.Optional(field(notice, `As in a response${ignored}`)),
  disabled: Type.Optional(field(disabled, `As in a response${ignored}`)),
  answered_at: Type.Optional(field(answered_at, `As in a response${ignored}`)),
  test_received_at: Type.Optional(field(test_received_at, `As in a response${ignored}`)),
})

export const ShownDestination = Type.Object({
  id: MethodId,
  kind,
  address,
  token: Type.Optional(token),
  url: Type.Optional(url),
  secret: Type.Optional(secret),
  monthly_test,
  notice,
  disabled: Type.Optional(disabled),
  answered_at: Type.Optional(answered_at),
  test_received_at: Type.Optional(test_received_at),
})

nameSchemas({ ContactMethod: ShownDestination, NewContactMethod: NewDestination, Channel: kind })
