/** One request for a customer with its contacts, escalation policy and monitors, keyed by `external_id`. */

import { type Static, Type } from 'typebox'
import { Customer, CustomerChange } from '../../../contract/access/customers.ts'
import { NewContact } from '../../../contract/alerting/contacts.ts'
import { PolicyChange } from '../../../contract/alerting/escalation-policies.ts'
import { ExternalId, LabelChanges } from '../../../contract/labels.ts'
import { coverageFields } from '../../../contract/monitors/coverage.ts'
import { ForwardAddress } from '../../../contract/monitors/forwards.ts'
import { monitorSettings, wishValues } from '../../../contract/monitors/monitor-settings.ts'
import { System } from '../../../contract/monitors/responder.ts'
import { nameSchemas } from '../../../contract/names.ts'
import {
  ContactId,
  field,
  MonitorId,
  orNull,
  PolicyId,
  partial,
  query,
  Text,
  Truth,
} from '../../../contract/schemas.ts'
import { Applied } from './config.ts'

const keyed = (what: string, example: string) =>
  field(ExternalId, `Your id for the ${what}. With a known id it is updated, and otherwise created`, example)

const { name, methods } = NewContact.properties
const OnboardingContact = query({
  external_id: keyed('contact, unique within the customer', 'admin'),
  ...partial({
    name,
    methods: field(
      methods,
      'Replaces those of earlier requests. What the customer added or removed stays so',
    ),
  }).properties,
})

const { external_id: _, steps, ...policySettings } = PolicyChange.properties
const OnboardingStep = query({
  after_s: steps.items.properties.after_s,
  contacts: Type.Array(field(ExternalId, "A contact's `external_id`", 'admin'), {
    minItems: 1,
    maxItems: 20,
    uniqueItems: true,
    description: 'The contacts to alert at this step',
  }),
})
const OnboardingPolicy = partial({
  ...policySettings,
  steps: Type.Array(OnboardingStep, {
    minItems: 1,
    maxItems: 20,
    description:
      "Only what differs from the last request is applied, so the customer's own changes stay. Without " +
      '`steps`, new contacts join the first step',
  }),
})

const { escalation_policy_id: __, mail_system_id: ___, ...ownSettings } = monitorSettings
const OnboardingMonitor = query({
  external_id: keyed('monitor, unique within the customer', 'mail'),
  ...partial({ ...ownSettings, ...wishValues, labels: LabelChanges }).properties,
})

const { adjust_monitors, ...customerSettings } = CustomerChange.properties

export const Onboarding = Type.With(
  query({
    ...customerSettings,
    external_id: keyed('customer', 'C-1042'),
    labels: Type.Optional(LabelChanges),
    adjust_monitors: Type.Optional(
      field(Truth, 'Whether a new service level also adjusts the existing monitors. Default: true', true),
    ),
    contacts: Type.Optional(
      Type.Array(OnboardingContact, { maxItems: 20, description: 'A new one needs `name` and `methods`' }),
    ),
    escalation_policy: Type.Optional(
      field(OnboardingPolicy, 'The policy that new monitors get. Default: alert all contacts at once'),
    ),
    monitors: Type.Optional(
      Type.Array(OnboardingMonitor, {
        maxItems: 100,
        description: 'A new one needs `name`, `kind` and `target`. Send more than 100 in several requests',
      }),
    ),
    responder_system: Type.Optional(
      field(System, 'The mail server for `responder_command`. Default: `postfix`'),
    ),
  }),
  {
    examples: [
      {
        external_id: 'C-1042',
        name: 'Acme',
        service_level: 'standard',
        labels: { server: 'mx7' },
        contacts: [
          { external_id: 'admin', name: 'Ann Lee', methods: [{ kind: 'sms', address: '+61412345678' }] },
        ],
        monitors: [
          {
            external_id: 'mail',
            name: 'Acme mail',
            kind: 'roundtrip',
            target: { address: 'scout@acme.example' },
          },
        ],
      },
    ],
  },
)
export type Onboarding = Static<typeof Onboarding>

const external_id = (example: string) => field(Text, 'Its id in the request', example)

export const Onboarded = Type.Object({
  created: field(Truth, 'Whether the customer is new', true),
  customer: field(Customer, 'The customer as it is now'),
  contacts: Type.Array(Type.Object({ external_id: external_id('admin'), id: ContactId }), {
    description: 'The contacts of the request, in its order',
  }),
  escalation_policy_id: field(orNull(PolicyId), 'The policy of onboarding; null if there is none'),
  monitors: Type.Array(
    Type.Object({
      external_id: external_id('mail'),
      id: MonitorId,
      responder_command: field(
        orNull(Text),
        'For a round trip: installs the responder, as root on the mail server. If it is null, `notes` says ' +
          'why. `GET /v1/monitors/{id}/responder` has the whole guide',
        "sh -c '…' install.sh https://mailscout.example --address scout@acme.example …",
      ),
      forward_address: ForwardAddress,
      ...coverageFields,
    }),
    { description: 'The monitors of the request, in its order' },
  ),
  changes: field(Applied.properties.changes, 'What was changed. Empty if everything was as described'),
  notes: Type.Array(Text, {
    description:
      'What a person should know, such as what was restored, that Quick would be faster, or that ' +
      'nobody is alerted a second time',
    examples: [[]],
  }),
})
export type Onboarded = Static<typeof Onboarded>

nameSchemas({ Onboarding, OnboardingContact, OnboardingPolicy, OnboardingStep, OnboardingMonitor, Onboarded })
