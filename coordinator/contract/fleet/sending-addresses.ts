import { type Static, Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { field, orNull, Text, Truth } from '../schemas.ts'

const SendingLocation = Type.Object({
  region: field(Text, 'The region of the probe', 'eu'),
  addresses: field(Type.Array(Text), 'The IP addresses that it connects from; empty if unknown', [
    '192.0.2.21',
  ]),
  sender: field(
    orNull(Text),
    'The sender of its test messages; null if it sends none',
    'rt@eu.probe.example',
  ),
  uses_relay: field(
    Truth,
    "Whether its test messages come from a mail provider's servers. Its service checks never do",
    false,
  ),
})

export const SendingAddresses = Type.Object({
  addresses: field(Type.Array(Text), 'The IP addresses of all locations', ['192.0.2.21', '2001:db8::21']),
  locations: Type.Array(SendingLocation, { description: 'Every probe in service, also while it is offline' }),
})
export type SendingAddresses = Static<typeof SendingAddresses>

nameSchemas({ SendingAddresses, SendingLocation })
