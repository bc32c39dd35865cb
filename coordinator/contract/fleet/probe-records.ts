import { Type } from 'typebox'
import { readServer } from '../../../common/typed.ts'
import { recordStatuses, recordTypes } from '../../core/fleet/probe-records.ts'
import { nameSchemas } from '../names.ts'
import { field, oneOf, orNull, query, Text, Truth } from '../schemas.ts'

export const RecordsQuery = query({
  domain: Type.Optional(
    Type.String({
      maxLength: 253,
      pattern: '^([a-z0-9-]{1,63}\\.)+[a-z0-9-]{1,63}$',
      expects: 'a domain',
      description: 'The domain for its own inbox. Default: that of its return address, once it has enrolled',
      examples: ['eu.probe.example'],
      read: (text: string) => readServer(text).host,
    }),
  ),
  address: Type.Optional(
    Type.String({
      maxLength: 45,
      pattern: '^[0-9A-Fa-f.:]+$',
      expects: 'an IP address',
      description:
        "The probe's public IP address. Default: those known, or else the domain's first. While the probe " +
        'is not connected, records are not compared with its known addresses',
      examples: ['192.0.2.21'],
    }),
  ),
})

const Record = Type.Object({
  type: field(oneOf(...recordTypes), 'The record type', 'MX'),
  name: field(Text, 'The name of the record; for PTR, the IP address', 'eu.probe.example'),
  value: field(Text, 'A value that would be right', '10 eu.probe.example.'),
  status: field(oneOf(...recordStatuses), 'What DNS answers. `unknown`: it could not be checked', 'ok'),
  detail: field(Text, 'The same as a sentence', 'Replies go to the probe.'),
})

const DkimRecord = Type.Object({
  name: field(Text, 'The name of the TXT record', 'mailscout-1f2e3d4c._domainkey.eu.probe.example'),
  value: field(Text, 'Its value, in the quoted strings of a zone file', '"v=DKIM1; k=rsa; p=MIIB" "AQAB"'),
  signing: field(Truth, 'Whether the probe has found it in DNS, and so signs its test messages', true),
  detail: field(
    Text,
    'The same as a sentence',
    'The probe has found this record, and signs its test messages.',
  ),
})

export const ProbeRecords = Type.Object({
  domain: field(
    orNull(Text),
    'The domain that was checked; null for a probe with a relay or without a return address',
    'eu.probe.example',
  ),
  records: Type.Array(Record, { description: 'The records that it needs; empty if it needs none' }),
  dkim: Type.Union([DkimRecord, Type.Null()], {
    description: 'An optional record, as the probe last reported it; null if it has no key for this domain',
  }),
  offered_parent: field(
    orNull(Text),
    'Its parent, to add to the setting `return_domains` for future probes; null if that is not needed',
    'probe.example',
  ),
})

nameSchemas({ ProbeRecords, ProbeRecord: Record })
