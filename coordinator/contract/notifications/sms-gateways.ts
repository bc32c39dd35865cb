import { Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { field, orNull, Text } from '../schemas.ts'

export const SmsGateway = Type.Object({
  name: field(Text, 'The name of the gateway', 'twilio'),
  kind: field(Text, 'Its kind', 'twilio'),
  links: field(Type.Boolean(), 'Whether its messages may contain a link', true),
  receipts: field(Type.Boolean(), 'Whether it is asked for delivery receipts', true),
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
