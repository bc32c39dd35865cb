import { Type } from 'typebox'
import { type Country as CountryCode, countries } from '../../core/notifications/sms/phone-numbers.ts'
import { isTimeZone } from '../../core/time/local-time.ts'
import { externalIdField, Labels, shownIdentifiers } from '../labels.ts'
import { nameSchemas } from '../names.ts'
import {
  CustomerId,
  Etag,
  field,
  Int,
  LevelName,
  Name,
  orNull,
  partial,
  query,
  Text,
  Time,
} from '../schemas.ts'
import { mailbox } from '../settings/setting-fields.ts'

const Country = Type.Unsafe<CountryCode>({
  type: 'string',
  enum: countries,
  expects: 'a two-letter ISO 3166 country code (GB for the United Kingdom)',
  examples: ['AU'],
})
const countryMeaning =
  "Allows phone numbers in this country's national format. If null, numbers need + and a country code"
export const TimeZone = Type.Refine(
  Type.String({
    maxLength: 64,
    expects: 'an IANA time zone',
    read: (text: string) => text.replaceAll(' ', '_'),
    description: 'The time zone of alerts, reports and status pages. Default: UTC',
    examples: ['Australia/Sydney'],
  }),
  isTimeZone,
)
const reportRecipientsMax = 10
const recipientsMeaning = 'Who gets the report by e-mail on the first day of each month'
const settings = {
  name: field(Name, 'The name of the customer', 'Acme'),
  service_level: LevelName,
  country: field(Type.Union([Country, Type.Null()]), countryMeaning),
  time_zone: TimeZone,
  report_recipients: Type.Array(
    // Reject address literals, which would make the operator's mail server connect to an arbitrary IP
    // address.
    Type.Refine(mailbox('A recipient', 'it@acme.example'), (address) => !address.endsWith(']')),
    { maxItems: reportRecipientsMax, uniqueItems: true, description: recipientsMeaning },
  ),
  external_id: externalIdField('Its id in another system, such as billing. No two customers have the same'),
  labels: Labels,
}
const { name, service_level, ...optional } = settings
const required = { name, service_level }
export const NewCustomer = query({ ...required, ...partial(optional).properties })
export const CustomerChange = partial({
  ...settings,
  adjust_monitors: field(
    Type.Boolean(),
    'Monitors follow the service level. With false, the change is refused if a value that was set exceeds ' +
      'its limits. Default: true',
    true,
  ),
})
const noticeMeaning = "The operator's message, which the customer sees in the dashboard and in refusals"
const noticeExample = 'Invoice 2026-114 is overdue. Write to billing@hosting.example.'
const Notice = Type.String({
  minLength: 1,
  maxLength: 500,
  pattern: '^\\P{Cc}*$',
  expects: 'a text of up to 500 characters',
  examples: [noticeExample],
})
export const NewSuspension = partial({
  notice: field(Type.Union([Notice, Type.Null()]), noticeMeaning, noticeExample),
})
export const Suspension = Type.Union(
  [
    Type.Object({
      since: field(Time, 'When the customer was suspended', '2026-11-20T09:00:00.000Z'),
      notice: field(orNull(Text), noticeMeaning, noticeExample),
    }),
    Type.Null(),
  ],
  {
    description: 'Set while the customer is suspended: no tests run, and its keys and people can only read',
    examples: [null],
  },
)
export const Customer = Type.Object({
  id: field(CustomerId, 'The id of the customer'),
  ...required,
  country: field(orNull(Text), countryMeaning, 'AU'),
  time_zone: field(Text, 'The time zone of reports and status pages', 'Australia/Sydney'),
  report_recipients: field(Type.Array(Text), recipientsMeaning, ['it@acme.example']),
  ...shownIdentifiers,
  monitors: field(Int, 'The number of monitors', 3),
  monitors_paused: field(Int, 'How many of them were paused by pausing the customer', 0),
  suspension: Suspension,
  created_at: field(Time, 'When it was created', '2026-10-05T08:12:30.331Z'),
  etag: Etag,
})
export const CreatedCustomer = Type.Object({
  ...Customer.properties,
  notes: Type.Optional(
    Type.Array(Text, { description: 'Only for the second customer: who else will see it', examples: [[]] }),
  ),
})

nameSchemas({
  CreatedCustomer,
  Customer,
  NewCustomer,
  CustomerChange,
  Country,
  NewSuspension,
  Suspension: Suspension.anyOf[0],
})
