import { Type } from 'typebox'
import { checkStatuses, recordKinds, summaryChecks } from '../../../common/deliverability/checks.ts'
import { statuses } from '../../core/domains/status.ts'
import { DomainRegistration } from '../../features/registrations/contract/registrations.ts'
import { Hop } from '../history/hops.ts'
import { nameSchemas } from '../names.ts'
import {
  at,
  CustomerId,
  field,
  Id,
  MonitorId,
  OwnedListQuery,
  oneOf,
  orNull,
  query,
  Search,
  Text,
  Time,
  Truth,
} from '../schemas.ts'

const DomainId = field(Id, 'The domain', '01a10b30-11b9-4c52-8e07-3c9a41d6f2b8')
const CheckName = field(
  oneOf(...summaryChecks),
  'What was checked. `message_spf`, `message_dkim`, `message_dmarc`, `reverse_dns` and `tls` are about a ' +
    'returned message, the others about what is published. `registration` appears only in `summary`',
  'spf',
)
const Status = field(
  oneOf(...statuses),
  '`bad`: a confirmed problem, for which a warning is open. `suspected`: seen, but not confirmed. ' +
    '`advice`: not set up, or no reason to alert. `unknown`: could not tell',
  'good',
)
const Detail = field(Text, 'What was observed', 'SPF needs 4 of 10 look-ups.')
const Region = field(Text, 'The region of the probe', 'us-east-1')

const Check = Type.Object({
  check: CheckName,
  subject: field(Text, 'The DKIM key, or the address and the blocklist. Empty for the other checks', ''),
  status: Status,
  code: field(orNull(Text), 'The problem, such as `spf_too_many_lookups`; null if there is none', null),
  detail: Detail,
  impact: field(orNull(Text), 'Who rejects mail because of it; null if there is no problem', null),
  fix: field(orNull(Text), 'What to change; null if there is no problem', null),
  since: field(orNull(Time), 'When a confirmed problem was first seen; otherwise null', null),
  locations: Type.Array(
    Type.Object({
      region: Region,
      status: field(oneOf(...checkStatuses), 'What it found. `absent`: not set up', 'good'),
      detail: Detail,
      checked_at: field(Time, 'When it checked', at('10:02:18.100')),
    }),
    { description: 'The latest observation of each location' },
  ),
})

const Checks = (description: string) => Type.Array(Check, { description })
const Values = (description: string, example: string) =>
  Type.Array(Text, { description, examples: [[example]] })
const record = {
  kind: field(oneOf(...recordKinds), 'The kind of record', 'mx'),
  name: field(Text, 'Its DNS name, or the URL of an MTA-STS policy', 'acme.example'),
}
const textIfKnown = (description: string, example: string) =>
  field(orNull(Text), `${description}; null if it is not known`, example)

const Message = Type.Object({
  test_id: field(Id, 'The test that it answered', '01a2091d-8c3a-7b52-8e07-3c9a41d6f2b8'),
  region: Region,
  received_at: field(Time, 'When it arrived', at('10:02:18.100')),
  source: field(
    oneOf('connection', 'headers'),
    "`headers`: it arrived in a return mailbox, so the facts are from that provider's headers",
    'connection',
  ),
  address: textIfKnown('The IP address that sent it', '192.0.2.25'),
  shared: field(Truth, "Whether that is a large provider's shared address", false),
  reverse_name: textIfKnown('The name of that address', 'mx.acme.example'),
  helo: textIfKnown('The name that the server greeted with', 'mx.acme.example'),
  envelope_from: textIfKnown('The envelope sender, which is empty for the null sender', 'scout@acme.example'),
  header_from: textIfKnown('The address in From', 'scout@acme.example'),
  selectors: Values('The DKIM keys that it was signed with', 's1._domainkey.acme.example'),
  hops: Type.Array(Hop, { description: 'The servers that it passed, oldest first' }),
})

export const Domain = Type.Object({
  id: DomainId,
  customer_id: CustomerId,
  customer_name: field(Text, 'The name of the customer', 'Acme'),
  name: field(Text, 'The domain of the test address, in its ASCII form', 'acme.example'),
  status: field(
    oneOf('bad', 'suspected', 'unknown', 'good'),
    '`bad` or `suspected` if any check is. Otherwise `good` if any check has passed, even if ' +
      '`lacking` or `not_checked` lists others',
    'good',
  ),
  summary: Type.Array(Type.Object({ check: CheckName, status: Status }), {
    description: 'The worst status of each check that has run',
  }),
  lacking: Type.Array(CheckName, {
    description: 'The checks with `advice` about something that receivers expect, such as DKIM or DMARC',
  }),
  not_checked: Type.Array(CheckName, { description: 'The checks that could not tell, or have not run' }),
  checked_at: field(orNull(Time), 'When its records were last checked; null if never', at('10:02:18.100')),
  next_check_at: field(Time, 'When they are due again', at('11:02:18.100')),
})

export const DomainDetail = Type.Object({
  ...Domain.properties,
  not_checked_reasons: Type.Array(
    Type.Object({
      checks: Type.Array(CheckName, { description: 'The checks that it applies to' }),
      reason: field(Text, 'Why they have no verdict', 'The TXT look-up of acme.example timed out.'),
      fix: field(orNull(Text), 'What would let them tell; null if that is not known', null),
    }),
    { description: 'The reasons for `not_checked`' },
  ),
  regions: Values('The locations that check it', 'us-east-1'),
  checks: Checks('The checks of its records, and of its sending addresses'),
  rdap_enabled: field(Truth, 'Whether the operator has switched on the check of registrations', true),
  registrations: Type.Array(DomainRegistration, {
    description: 'Its registered domain, and those of its MX hosts. Empty without `rdap_enabled`',
  }),
  records: Type.Array(
    Type.Object({
      ...record,
      values: Values('What is published', '10 mx.acme.example'),
      seen_at: field(Time, 'When that was last seen', at('10:02:18.100')),
    }),
    { description: 'The records that exist' },
  ),
  monitors: Type.Array(
    Type.Object({
      id: MonitorId,
      name: field(Text, 'The name of the monitor', 'Acme'),
      checks: Checks('The checks of its returned messages'),
      message: Type.Union([Message, Type.Null()], { description: 'The last one checked; null if none was' }),
    }),
    { description: 'Up to ten of its monitors, those with a problem first' },
  ),
})

export const DomainsQuery = query({
  ...OwnedListQuery.properties,
  monitor_id: Type.Optional(field(MonitorId, 'Only the domain of this monitor')),
  search: Type.Optional(Search('Show those with all of these words in their name')),
  bad: Type.Optional(field(Truth, 'true: only those with a confirmed problem; false: only the others')),
})

export const DomainChange = Type.Object({
  id: field(Id, 'The id of the change', '01a2091d-8c3a-7b52-8e07-3c9a41d6f2b9'),
  domain_id: DomainId,
  ...record,
  before: Values('The values before; empty if there was no record', '10 mx.acme.example'),
  after: Values('The values after; empty if the record was removed', '10 mx2.acme.example'),
  last_seen_at: field(Time, 'When the old values were last seen', at('09:02:18.100')),
  noticed_at: field(Time, 'When the new ones were first seen', at('10:02:18.100')),
})

export const IncidentChange = Type.Object({
  ...DomainChange.properties,
  text: field(Text, 'The change in relation to the incident', 'MX changed 12 minutes before'),
})

export const IncidentRecordChanges = Type.Object({
  data: Type.Array(IncidentChange, { description: 'Up to ten, newest first' }),
})

nameSchemas({
  IncidentRecordChanges,
  Domain,
  DomainDetail,
  DomainCheck: Check,
  DomainCheckName: CheckName,
  DomainCheckStatus: Status,
  DomainMessage: Message,
  DomainChange,
  IncidentRecordChange: IncidentChange,
})
