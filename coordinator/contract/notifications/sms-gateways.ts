import { Type } from 'typebox'
import { gatewayStatuses } from '../../core/notifications/sms/delivery.ts'
import { nameSchemas } from '../names.ts'
import { field, Id, oneOf, orNull, Text } from '../schemas.ts'

export const SmsGateway = Type.Object({
  name: field(Text, 'The name of the gateway', 'twilio'),
  kind: field(Text, 'Its kind', 'twilio'),
  links: field(Type.Boolean(), 'Whether its messages may contain a link', true),
  receipts: field(Type.Boolean(), 'Whether it is asked for delivery receipts', true),
  status: field(
    Type.Union([oneOf(...gatewayStatuses), Type.Null()]),
    'What is known of its present settings; null for the console. `accepting`: no SMS is known to have ' +
      'arrived. `unanswered`: a test awaits confirmation. `proven`: an SMS has arrived. `doubtful`: it has ' +
      'failed briefly, or for a few numbers. `lost`: an SMS did not arrive. ' +
      '`refusing`: it does not accept SMS',
    'proven',
  ),
  finding: field(orNull(Text), 'The status in words', 'A test SMS through twilio arrived 2 h ago.'),
  unanswered_id: field(orNull(Id), 'Its newest test SMS, if nobody has said whether that arrived', null),
  sender_is_name: field(
    Type.Boolean(),
    'True if it could pass on replies, but sends under a name, to which nobody can reply',
    false,
  ),
  reply_url: field(
    orNull(Text),
    'The URL to enter at the provider for incoming SMS. It is a secret: null for a read-only key, and for ' +
      'kinds that pass on no replies',
    'https://mailscout.example/r/q1Zk8Jd0uVx3HsPe',
  ),
})

export const SmsGateways = Type.Object({
  data: Type.Array(SmsGateway, { description: 'The gateways in failover order' }),
})

nameSchemas({ SmsGateway, SmsGateways })
