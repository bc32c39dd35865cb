import { type Static, Type } from 'typebox'
import { alertStatuses, ladderKinds, ladderStates } from '../../core/alerting/ladder.ts'
import { nameSchemas } from '../names.ts'
import { Notification } from '../notifications/notifications.ts'
import { at, field, IncidentId, Int, oneOf, orNull, Text, Time, Truth } from '../schemas.ts'

const { step, round, channel, address } = Notification.properties

export const LadderRecipient = Type.Object({
  name: field(orNull(Text), 'Whose destination it was at the time; null if that is not known', 'Ann Lee'),
  channel,
  address,
  status: field(
    oneOf(...alertStatuses),
    '`sent`: a provider accepted it, which does not prove delivery. `delivered`: a receipt says so. ' +
      '`retrying`: an attempt has failed. `failed`: it was not sent, or a receipt says that it was lost',
    'delivered',
  ),
  at: field(Time, 'When it was sent, or else queued, or when it is planned', at('15:54:22.020')),
  error: field(orNull(Text), 'Why it has failed or is retried; otherwise null', null),
})

const LadderRung = Type.Object({
  kind: field(oneOf(...ladderKinds), 'The notification type. Only `down` has a step and a round', 'down'),
  step,
  round,
  at: field(Time, 'The time of its first recipient', at('15:54:22.020')),
  recipients: Type.Array(LadderRecipient, { description: 'One for each destination' }),
})
export type LadderRung = Static<typeof LadderRung>

const Ladder = Type.Object({
  owner: field(oneOf('customer', 'team'), "Whose policy it follows. `team`: the operator's", 'customer'),
  state: field(
    oneOf(...ladderStates),
    'With `maintenance`, `mass_outage` and `unconfirmed`, the steps wait for that reason',
    'escalating',
  ),
  taken: Type.Array(LadderRung, {
    description: 'The alerts of the first and the latest round, oldest first',
  }),
  omitted_rounds: field(Int, 'The rounds between those two. `GET /v1/pages` lists their alerts', 0),
  acknowledged_at: field(orNull(Time), 'When it was acknowledged; null if it is not', null),
  acknowledged_by: field(orNull(Text), 'Who acknowledged it; null if nobody has', null),
  upcoming: Type.Array(LadderRung, {
    description:
      'Who is alerted next if nothing changes and every message is sent, up to the start of the next ' +
      'round and for at most 8 days',
  }),
  continues: field(Truth, 'Whether the escalation may go on after `upcoming`', true),
  is_approximate: field(
    Truth,
    'Too many incidents are open to consider all that may share its alerts, so `upcoming` can shift',
    false,
  ),
})
export type Ladder = Static<typeof Ladder>

export const IncidentEscalation = Type.Object({
  incident_id: IncidentId,
  ladders: Type.Array(Ladder, {
    description:
      "The team's, which only the operator gets, and the customer's, unless the team alone looks after it",
  }),
})

nameSchemas({ IncidentEscalation, Ladder, LadderRung, LadderRecipient })
