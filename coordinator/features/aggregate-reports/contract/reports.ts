import { type Static, Type } from 'typebox'
import { nameSchemas } from '../../../contract/names.ts'
import {
  at,
  CustomerId,
  field,
  Id,
  Int,
  oneOf,
  orNull,
  query,
  Text,
  Time,
  Truth,
} from '../../../contract/schemas.ts'
import { outcomes, refusalCodes, reportKinds } from '../core/report.ts'
import { ReportDomainId } from './domains.ts'
import { Trust } from './summary.ts'

export const UploadQuery = query({
  name: Type.Optional(
    Type.String({
      maxLength: 300,
      expects: 'a file name',
      description: 'The name of the file, for the response',
      examples: ['report.xml.gz'],
    }),
  ),
  customer_id: Type.Optional(
    field(CustomerId, 'For an operator: whose reports these are. Default: decided as for the mailbox'),
  ),
})

/** The route's parser hands the bytes over as base64, so that they pass validation like any text. */
export const UploadedFile = Type.String({
  format: 'binary',
  verbatim: true,
  expects: 'the file itself',
  description: 'XML, JSON, gzip, zip, a message (.eml) or an mbox file',
  examples: ['<feedback>…</feedback>'],
})

const head = {
  kind: field(oneOf(...reportKinds), 'DMARC or TLS', 'dmarc'),
  domain: field(Text, 'The domain that it is about', 'acme.example'),
  organization: field(Text, 'Who claims to have written it', 'google.com'),
  report_id: field(Text, "The reporting organization's id for it", '9493488660755141'),
  begins_at: field(Time, 'The start of its period', at('00:00:00.000')),
  ends_at: field(Time, 'The end of its period', at('23:59:59.000')),
  records: field(Int, 'The number of DMARC records or TLS policies', 2),
  skipped_records: field(Int, 'How many of them had no usable count', 0),
  total: field(Int, 'The number of messages or TLS sessions', 40),
  passed: field(Int, 'How many passed', 40),
  signer: field(
    orNull(Text),
    'The From address, if DKIM has authenticated its message; otherwise null',
    null,
  ),
}

const count = (description: string, example: number) => field(Int, description, example)

export const Upload = Type.Object({
  stored: count('How many reports were new', 1),
  duplicates: count('How many were known already', 0),
  refused: count('How many files could not be used', 0),
  files: Type.Array(
    Type.Object({
      name: field(Text, 'The name of the file, with its path in an archive or message', 'report.xml.gz'),
      status: field(
        oneOf('stored', 'duplicate', 'refused', 'dropped'),
        'What became of it. `dropped`: it was addressed to a deleted customer',
        'stored',
      ),
      code: Type.Optional(field(oneOf(...refusalCodes), 'Why it was refused', 'truncated')),
      reason: Type.Optional(field(Text, 'The same in words, to follow the name', 'is truncated')),
      report_domain_id: Type.Optional(field(ReportDomainId, 'Where it is stored')),
      ...Type.Partial(Type.Object(head)).properties,
    }),
    { description: 'One entry for each report, and for each file that holds none' },
  ),
})
export type Upload = Static<typeof Upload>

const Outcome = (check: string) =>
  field(
    oneOf(...outcomes),
    `${check}. \`aligned\`: it counts for DMARC. \`passed\`: for another domain`,
    'aligned',
  )

const Row = Type.Object({
  address: field(Text, 'The sending IP address; empty if the report has none', '192.0.2.25'),
  messages: count('The number of messages', 40),
  blocked: count('How many were rejected or quarantined', 0),
  spf: Outcome('The result of SPF'),
  spf_domain: field(Text, 'The envelope domain. Of another organization, only its domain', 'acme.example'),
  dkim: Outcome('The result of the most relevant signature'),
  dkim_domain: field(Text, 'Its domain, shortened in the same way', 'acme.example'),
  selector: field(Text, "Its selector, if the signature is the domain's own", 's1'),
  forwarded: field(Truth, 'Whether the reporting organization saw that they were forwarded', false),
})

const Failure = Type.Object({
  mx: field(Text, 'The receiving host; empty if the report names none', 'mx.acme.example'),
  reason: field(Text, 'A result type of RFC 8460, or `other`', 'certificate-expired'),
  detail: field(Text, "The reporting organization's own words", ''),
  sessions: count('How many sessions failed', 3),
})

export const AggregateReport = Type.Object({
  id: field(Id, 'The id of the stored report', '01a2091d-8c3a-7b52-8e07-3c9a41d6f2c1'),
  ...head,
  trust: Trust,
  received_at: field(Time, 'When it arrived', '2026-11-24T09:12:40.000Z'),
  policy: field(
    orNull(Text),
    'The DMARC policy that the reporting organization saw; null if it names none',
    'none',
  ),
  rows: Type.Array(Row, { description: 'The records of a DMARC report' }),
  failures: Type.Array(Failure, { description: 'The failures in a TLS report' }),
})
export type AggregateReport = Static<typeof AggregateReport>

nameSchemas({ ReportUpload: Upload, AggregateReport })
