import { type Static, Type } from 'typebox'
import { nameSchemas } from '../../../contract/names.ts'
import {
  CustomerId,
  DomainName,
  field,
  Id,
  OwnedListQuery,
  oneOf,
  orNull,
  query,
  Search,
  Text,
  Truth,
} from '../../../contract/schemas.ts'
import { recordStatuses } from '../../../core/fleet/probe-records.ts'
import { recordPurposes } from '../core/report.ts'

export const ReportDomainId = field(Id, 'The report domain', '01a10b30-11b9-7c52-8e07-3c9a41d6f2c0')

export const ReportDomain = Type.Object({
  id: ReportDomainId,
  customer_id: field(orNull(Text), 'Its customer; null until the operator assigns it', null),
  customer_name: field(orNull(Text), 'The name of that customer', null),
  name: field(Text, 'The domain that reports are about, in its ASCII form', 'acme.example'),
  assigned: field(Truth, "Whether it gets the reports that were not sent to a customer's own address", false),
  first_day: field(orNull(Text), 'The first day that has reports; null if none has', '2026-11-01'),
  last_day: field(orNull(Text), 'The last such day', '2026-11-29'),
  monitored: field(Truth, 'Whether a monitor of the domain or a subdomain can carry its warnings', false),
  suggested_customers: Type.Array(
    Type.Object({ id: CustomerId, name: field(Text, 'The name of the customer', 'Acme') }),
    {
      description:
        'While it has no customer: up to three that monitor it, a parent or a subdomain. Anybody can add ' +
        'such a monitor, so it proves nothing',
    },
  ),
  reviewed: field(Truth, 'False while the senders in new reports are being named', true),
})
export type ReportDomain = Static<typeof ReportDomain>

export const ReportDomainsQuery = query({
  ...OwnedListQuery.properties,
  search: Type.Optional(Search('Show those with all of these words in their name')),
  domain_id: Type.Optional(field(Id, 'Only this monitored domain and its parent domains')),
  related_to: Type.Optional(DomainName('Only this domain, its parents and its subdomains')),
  unassigned: Type.Optional(field(Truth, 'true: only those without a customer; false: only the others')),
})

export const Assignment = query({ customer_id: field(CustomerId, 'The customer that owns the domain') })

export const ReportRecords = Type.Object({
  address: field(
    orNull(Text),
    "Where this domain's reports should be sent; null if there is no report mailbox",
    'reports+4be1c09a77d3f52@provider.example',
  ),
  customer_address: field(
    orNull(Text),
    "The customer's own address, which works for all its domains, also those without a monitor",
    'reports+4be1c09a77d3f52@provider.example',
  ),
  records: Type.Array(
    Type.Object({
      purpose: field(
        oneOf(...recordPurposes),
        "`consent` lets a mailbox in another domain get DMARC reports, and belongs in that domain's zone",
        'dmarc',
      ),
      name: field(Text, 'The name of the TXT record', '_dmarc.acme.example'),
      value: field(
        Text,
        'What to publish. It keeps what is there',
        'v=DMARC1; p=none; rua=mailto:r@acme.example',
      ),
      status: field(
        oneOf(...recordStatuses),
        'What DNS answers now. `unknown`: it gave no answer',
        'missing',
      ),
      detail: field(Text, 'The same in words', 'There is no record yet.'),
      published: Type.Array(Text, { description: 'What is published now', examples: [[]] }),
    }),
    { description: 'Empty without a report mailbox' },
  ),
})
export type ReportRecords = Static<typeof ReportRecords>

nameSchemas({ ReportDomain, ReportDomainAssignment: Assignment, ReportRecords })
