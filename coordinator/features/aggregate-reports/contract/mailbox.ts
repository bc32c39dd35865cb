import { type Static, Type } from 'typebox'
import { nameSchemas } from '../../../contract/names.ts'
import { at, field, Id, Int, oneOf, orNull, query, Text, Time, Truth } from '../../../contract/schemas.ts'
import { imapMailboxFields } from '../../../contract/settings/imap-mailbox.ts'
import { line, mailbox } from '../../../contract/settings/setting-fields.ts'
import { skipCodes } from '../core/report.ts'

export const ReportMailbox = query({
  ...imapMailboxFields,
  address: mailbox('The address that reports are sent to', 'reports@example.net'),
  user: Type.Optional(line('The user name. Default: the address', 'reports@example.net')),
})

const Reading = Type.Object({
  busy: field(Truth, 'Whether it is being read now, or is due', false),
  messages: field(Int, 'The number of messages in the folder', 5200),
  messages_read: field(Int, 'How many of them have been read', 5200),
  reports: field(Int, 'How many reports were stored', 5150),
  duplicates: field(Int, 'How many were known already', 38),
  skipped: field(Int, 'How many messages could not be used, or only in part', 12),
  read_at: field(orNull(Time), 'When it was last read to its end; null if never', at('10:02:18.100')),
  problem: field(orNull(Text), 'Why the last attempt failed; null if it did not', null),
})

export const ReportMailboxStatus = Type.Object({
  mailbox: Type.Union([ReportMailbox, Type.Null()], { description: 'Its settings; null if there is none' }),
  reading: Type.Union([Reading, Type.Null()], { description: 'The progress; null if there is no mailbox' }),
})
export type ReportMailboxStatus = Static<typeof ReportMailboxStatus>

export const SkippedMessage = Type.Object({
  id: field(Id, 'The id of this entry', '01a2091d-8c3a-7b52-8e07-3c9a41d6f2c2'),
  uid: field(Int, "The message's UID in the folder, where it stays", 5123),
  received_at: field(Time, 'When it arrived', at('09:12:40.000')),
  from: field(Text, 'Its From address; empty if that is not known', 'dmarc@receiver.example'),
  code: field(oneOf(...skipCodes), 'The problem', 'truncated'),
  reason: field(Text, 'The same in words, to follow "The message"', 'has report.xml, which is truncated'),
  retry_at: field(orNull(Time), 'When it is read again; null if it is not', null),
})
export type SkippedMessage = Static<typeof SkippedMessage>

nameSchemas({ ReportMailbox, ReportMailboxReading: Reading, ReportMailboxStatus, SkippedMessage })
