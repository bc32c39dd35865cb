import { type TSchema, Type } from 'typebox'
import { warningChannels } from '../../core/warnings/notify.ts'
import { OnboardingId } from '../labels.ts'
import { nameSchemas } from '../names.ts'
import {
  ContactId,
  CustomerId,
  Etag,
  field,
  Name,
  NewOwnerOrTeam,
  oneOf,
  orNull,
  PolicyId,
  partial,
  query,
  ScheduleId,
  Seconds,
  Text,
  Truth,
} from '../schemas.ts'

export const policyLimits = { steps: 20, stepContacts: 20, stepSchedules: 5 }

const Step = query({
  after_s: field(
    Seconds(0, 86_400, 300),
    'The delay after the previous step (for the first step, after the incident opens), in seconds',
  ),
  contact_ids: Type.Array(ContactId, {
    maxItems: policyLimits.stepContacts,
    uniqueItems: true,
    description: 'The contacts to alert at this step, all at the same time. Optional if it has a schedule',
  }),
  schedule_ids: Type.Optional(
    Type.Array(ScheduleId, {
      maxItems: policyLimits.stepSchedules,
      uniqueItems: true,
      description: 'Schedules whose person on call is alerted too. A gap passes the alert on at once',
    }),
  ),
})
const NewStep = query({ ...Step.properties, contact_ids: Type.Optional(Step.properties.contact_ids) })
const Steps = <T extends TSchema>(step: T) =>
  Type.Array(step, {
    minItems: 1,
    maxItems: policyLimits.steps,
    description: 'The steps, which run in order until someone acknowledges the incident',
  })
const settings = {
  name: field(Name, 'The name of the policy', 'Mail on call'),
  steps: Steps(NewStep),
  repeat: Type.Integer({
    minimum: 0,
    maximum: 20,
    examples: [2],
    description: 'How many times to repeat all steps if nobody acknowledges the incident',
  }),
  repeat_until_acknowledged: field(
    Truth,
    'Whether the steps repeat for as long as nobody acknowledges, once an hour after four rounds. `repeat` ' +
      'then has no effect. Default: false',
    false,
  ),
  remind_after_s: Type.Union([Seconds(60, 604_800, 3600), Type.Null()], {
    description:
      'If the incident is still open this many seconds after it was acknowledged, everyone who ' +
      'was alerted gets one reminder; null or left out for none',
  }),
  warnings: field(
    oneOf(...warningChannels),
    'How the contacts of the first step get warnings, such as an expiring certificate. `free_channels` ' +
      '(the default): by every channel except SMS and voice. `all_channels`: by all. `none`: by none',
    'free_channels',
  ),
  severe_warnings_by_sms: field(
    Truth,
    'With `free_channels`: whether a severe warning, such as lost mail, is sent by SMS if the first step ' +
      'has no free channel, within the daily allowance. A contact without SMS is called. Default: true, ' +
      'unless the request sets `warnings`',
    true,
  ),
  escalate_warnings: field(
    Truth,
    'Whether severe warnings run through the steps on every channel, like an outage, until ' +
      'someone acknowledges them. They never count against uptime. Default: false',
    false,
  ),
}
const {
  repeat,
  repeat_until_acknowledged,
  remind_after_s,
  warnings,
  severe_warnings_by_sms,
  escalate_warnings,
  ...required
} = settings
export const NewPolicy = query({
  customer_id: NewOwnerOrTeam,
  ...required,
  repeat: Type.Optional(repeat),
  repeat_until_acknowledged: Type.Optional(repeat_until_acknowledged),
  remind_after_s: Type.Optional(remind_after_s),
  warnings: Type.Optional(warnings),
  severe_warnings_by_sms: Type.Optional(severe_warnings_by_sms),
  escalate_warnings: Type.Optional(escalate_warnings),
  external_id: Type.Optional(OnboardingId),
})
export const PolicyChange = partial({ ...settings, external_id: OnboardingId })
export const Policy = Type.Object({
  id: PolicyId,
  customer_id: CustomerId,
  ...settings,
  external_id: OnboardingId,
  steps: Steps(Step),
  notice: field(orNull(Text), 'A warning if the policy depends on e-mail alone; otherwise null', null),
  etag: Etag,
})

nameSchemas({
  EscalationPolicy: Policy,
  NewEscalationPolicy: NewPolicy,
  EscalationPolicyChange: PolicyChange,
  EscalationStep: Step,
  NewEscalationStep: NewStep,
})
