import { Type } from 'typebox'
import { channelKinds } from '../../core/notifications/channels.ts'
import { holdReasons } from '../../core/notifications/held.ts'
import { deliveryStates } from '../../core/notifications/receipts.ts'
import { nameSchemas } from '../names.ts'
import {
  at,
  CustomerId,
  field,
  Id,
  IncidentId,
  Int,
  MethodId,
  oneOf,
  orNull,
  Text,
  Time,
} from '../schemas.ts'

export const Notification = Type.Object({
  id: field(Id, 'The id of the notification', '01a2091d-8c3a-730a-965e-da32dae44550'),
  customer_id: CustomerId,
  incident_id: field(orNull(IncidentId), 'The incident; null for a notification about a warning or drill'),
  finding_id: field(orNull(Id), 'The warning that it is about; null if none', null),
  kind: field(
    Text,
    'The notification type. `down`, `unconfirmed`: an alert about an incident. `resolved`, ' +
      '`unconfirmed_resolved`: the end of that incident. `acknowledged`, `reminder`: somebody has ' +
      'acknowledged it, and it is still open later. `warning`, `warning_cleared`: a warning. ' +
      '`past`: an outage that was already over when it ' +
      'was detected, or whose alert may not have arrived. For the operator only: `fleet` and `fleet_over` ' +
      '(mass outage, and its end during the hold), `blind` and `blind_resolved` ' +
      '(monitoring outage and its end), `sms_exceeded` (a customer exceeded their SMS allowance), ' +
      '`absence` (Mailscout did not run, or is heard again after its dead-host alert)',
    'down',
  ),
  ending: field(
    Type.Union([oneOf('resolved', 'closed', 'mixed'), Type.Null()]),
    'What `resolved` and `unconfirmed_resolved` report; otherwise null. `closed`: no recovery was seen. ' +
      '`mixed`: the message is about several incidents, of which only some have recovered',
    null,
  ),
  step: field(Int, 'The step of the escalation policy, counted from 0', 0),
  round: field(Int, 'How many times the policy had been repeated, counted from 0', 0),
  contact_method_id: field(orNull(MethodId), 'The contact method; null for a destination of the operator'),
  contact_name: field(
    orNull(Text),
    'The contact that it was for, by the name of that time; null if it was for none',
    'Ann Lee',
  ),
  channel: field(oneOf(...channelKinds), 'The channel', 'sms'),
  address: field(Text, 'The phone number or other address, masked if it is a secret', '+61412345678'),
  text: field(
    Text,
    'The text of the notification',
    'DOWN Acme since 15:33 UTC 23 Nov: no connection to mx.acme.example. Seen by: ap, eu, us. Ack Code K7QX',
  ),
  state: field(
    oneOf('pending', 'sending', 'accepted', 'failed', 'cancelled'),
    'The sending status. `accepted`: a gateway accepted it, which does not prove delivery. `failed`: no ' +
      'more attempts will be made',
    'accepted',
  ),
  delivery: field(
    Type.Union([oneOf(...deliveryStates), Type.Null()]),
    "What the provider's delivery receipt says. `unanswered`: nobody took the call. `missing`: no receipt " +
      'came within 5 minutes. Null if none was requested',
    'delivered',
  ),
  first_due_at: field(
    Time,
    'When it, or an undelivered message that it replaces, was first due. Its delay counts from here',
    at('15:54:21.114'),
  ),
  due_at: field(Time, 'When it is due to be sent. Each retry moves it', at('15:54:21.114')),
  accepted_at: field(orNull(Time), 'When a gateway accepted it; null if none has', at('15:54:22.020')),
  gateway: field(
    orNull(Text),
    'The configured name of the gateway that accepted it; null if none has',
    'twilio',
  ),
  provider_id: field(
    orNull(Text),
    "The SMS provider's message id, for support requests; null if it returned none",
    'SM6f1c0b6e3d2a4f5e8b7a9c0d1e2f3a4b',
  ),
  attempts: field(Int, 'The number of attempts to send it', 1),
  hold: field(
    orNull(
      Type.Object({
        reason: field(
          oneOf(...holdReasons),
          '`outage`: an alert may cover the same problem. `check`: a check has to confirm the warning first',
          'outage',
        ),
        until: field(Time, 'When it is sent, cancelled or held again', at('15:54:51.114')),
      }),
    ),
    'Why a `pending` notification waits on purpose; otherwise null',
    null,
  ),
  last_error: field(
    orNull(Text),
    'The error of the last failed attempt, or why a warning is held back; otherwise null',
    null,
  ),
  last_failure: field(
    orNull(Text),
    'The error of the last failed attempt, also if a later attempt or another gateway succeeded',
    null,
  ),
})

nameSchemas({ Notification })
