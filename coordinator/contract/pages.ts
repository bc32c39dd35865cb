import { Type } from 'typebox'
import { at, CustomerId, field, Id, IncidentId, Int, MethodId, oneOf, orNull, Text, Time } from './schemas.ts'

export const Page = Type.Object({
  id: field(Id, 'The id of the page', '01a2091d-8c3a-730a-965e-da32dae44550'),
  customer_id: CustomerId,
  incident_id: IncidentId,
  kind: field(
    Text,
    'What it tells. `down`, `unconfirmed`: an incident. `resolved`, `unconfirmed_resolved`: its end. ' +
      '`past`: an outage that was already over. To the operator only: `fleet`, `blind`, `blind_resolved`',
    'down',
  ),
  step: field(Int, 'The step of the escalation policy, from 0', 0),
  round: field(Int, 'How often the policy had started over, from 0', 0),
  contact_method_id: field(
    orNull(MethodId),
    "The contact's phone; null: the operator's, or one since removed",
  ),
  address: field(Text, 'The phone number', '+61412345678'),
  text: field(
    Text,
    'The SMS',
    'DOWN Acme since 15:33 UTC 23 Nov: no connection to mx.acme.example. Agreed: ap, eu, us. Code K7QX',
  ),
  state: field(
    oneOf('pending', 'sending', 'accepted', 'failed', 'cancelled'),
    '`accepted`: a gateway took it, which does not prove that it arrived. `failed`: given up',
    'accepted',
  ),
  due_at: field(Time, 'When it is to be sent', at('15:54:21.114')),
  accepted_at: field(orNull(Time), 'When a gateway took it; null: none has', at('15:54:22.020')),
  gateway: field(
    orNull(Text),
    'The gateway that took it, by its name in the settings; null: none has',
    'twilio',
  ),
  provider_id: field(
    orNull(Text),
    'What the provider calls the message, to ask him about it; null: he gave no name',
    'SM6f1c0b6e3d2a4f5e8b7a9c0d1e2f3a4b',
  ),
  attempts: field(Int, 'How often it was tried', 1),
  last_error: field(orNull(Text), 'What the last failed attempt met; null: none failed', null),
})
