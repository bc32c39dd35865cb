/** The servers that a message passed, from its `Received` headers. */
import { type Static, Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { at, field, Int, oneOf, orNull, Text, Time } from '../schemas.ts'

export const Hop = Type.Object({
  leg: field(
    oneOf('out', 'back'),
    '`out`: the test message on its way to the responder. `back`: the message to the probe',
    'back',
  ),
  from: field(orNull(Text), 'The server that sent it; null if the header does not say', 'mx.acme.example'),
  by: field(orNull(Text), 'The server that received it; null if the header does not say', 'out.acme.example'),
  protocol: field(orNull(Text), 'The protocol, as that server names it; null if it does not', 'ESMTPS'),
  at: field(
    orNull(Time),
    "When, in whole seconds by that server's own clock; null if the header has no readable time",
    at('15:13:51.000'),
  ),
  delay_ms: field(
    orNull(Int),
    'The time since the last hop before it that has one. It compares two clocks, so it is negative if they ' +
      'differ by more than the real delay. Null for the first hop, and if `at` is null',
    1000,
  ),
})
export type Hop = Static<typeof Hop>

nameSchemas({ Hop })
