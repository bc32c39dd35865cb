import { type Static, Type } from 'typebox'
import { drillStatuses } from '../../core/alerting/drill.ts'
import { nameSchemas } from '../names.ts'
import { Notification } from '../notifications/notifications.ts'
import {
  at,
  CustomerId,
  field,
  Id,
  Int,
  MonitorId,
  OwnedListQuery,
  oneOf,
  orNull,
  PolicyId,
  query,
  Seconds,
  Text,
  Time,
  Truth,
} from '../schemas.ts'
import { LadderRecipient } from './ladder.ts'

const MaxWait = Type.Union([Seconds(5, 86_400, 60), Type.Null()], {
  description:
    'For a fast drill, which begins at once: the longest wait between two steps, in seconds. Null or left ' +
    "out for the policy's own pace",
})

export const NewDrill = Type.With(
  query({
    escalation_policy_id: Type.Optional(field(PolicyId, 'The policy to rehearse. Give this or `monitor_id`')),
    monitor_id: Type.Optional(field(MonitorId, 'The monitor whose policy is to be rehearsed')),
    owner: Type.Optional(
      field(
        oneOf('customer', 'team'),
        "Which of the monitor's policies. Default: the customer's, or for an operator the team's if the " +
          'customer has none',
        'customer',
      ),
    ),
    max_wait_s: Type.Optional(MaxWait),
  }),
  { examples: [{ escalation_policy_id: '01a10b2a-50ee-76b1-af03-675a1600a35a', max_wait_s: 60 }] },
)
export type NewDrill = Static<typeof NewDrill>

const DrillMessage = Type.Object({
  step: Notification.properties.step,
  ...LadderRecipient.properties,
  after_ms: field(Int, 'The time from the start of the drill to `at`, in milliseconds', 420),
  answered_at: field(
    orNull(Time),
    'When its recipient answered it by its link, a reply or a key press; null if not',
    at('15:55:02.310'),
  ),
})
export type DrillMessage = Static<typeof DrillMessage>

const common = {
  customer_id: field(CustomerId, "The policy's owner: a customer, or the operator's team"),
  escalation_policy_id: PolicyId,
  monitor_id: field(orNull(MonitorId), 'The monitor from which it was started; null for a policy'),
  name: field(Text, 'The name of that monitor or else the policy, as in its messages', 'Mail on call'),
  max_wait_s: MaxWait,
  sms: field(Int, 'How many SMS it takes if nobody acknowledges', 2),
  calls: field(Int, 'How many phone calls it takes if nobody acknowledges', 0),
}

export const DrillPreview = Type.Object({
  ...common,
  messages: Type.Array(DrillMessage, { description: 'Who is alerted and when, if nobody acknowledges' }),
  silent_steps: Type.Array(field(Int, 'A step, counted from 0', 2), {
    description: 'The steps that would reach nobody, for example because nobody is on call',
  }),
  duration_s: field(Int, 'After how many seconds it ends if nobody acknowledges', 360),
  refusal: field(orNull(Text), 'Why it cannot start now; null if it can', null),
})

export const DrillSummary = Type.Object({
  id: field(Id, 'The id of the drill', '01a2091d-8c3a-7a11-9c0d-2f5e8b7c6d41'),
  ...common,
  code: field(Text, 'The code in its messages', '5QXK'),
  status: field(
    oneOf(...drillStatuses),
    '`unanswered`: its time ran out. `stopped`: a person ended it without acknowledging',
    'acknowledged',
  ),
  started_at: field(Time, 'When it began', at('15:54:21.600')),
  started_by: field(Text, 'Who started it', 'Ann Lee'),
  ends_at: field(Time, 'When it ended, or will end at the latest', at('15:55:02.310')),
  acknowledged_at: field(orNull(Time), 'When it was acknowledged; null if it was not', at('15:55:02.310')),
  acknowledged_by: field(orNull(Text), 'Who acknowledged it; null if nobody has', 'Ann Lee'),
})
export type DrillSummary = Static<typeof DrillSummary>

export const Drill = Type.Object({
  ...DrillSummary.properties,
  has_policy: field(Truth, 'False once its policy has been deleted', true),
  has_monitor: field(Truth, 'Whether it was started from a monitor that still exists', false),
  messages: Type.Array(DrillMessage, {
    description: 'Those that were sent, and then those that are planned',
  }),
})

export const DrillQuery = query({
  ...OwnedListQuery.properties,
  escalation_policy_id: Type.Optional(field(PolicyId, 'Filter by policy')),
})

nameSchemas({ Drill, DrillSummary, DrillPreview, DrillMessage, NewDrill })
