import { type Static, Type } from 'typebox'
import { literals } from '../../../common/wire/schema.ts'
import { nameSchemas } from '../names.ts'
import { field, Text } from '../schemas.ts'

export const PlusAddressTest = Type.Object(
  {
    outcome: field(
      literals('arrived', 'rejected', 'not_found', 'not_sent'),
      'What became of a message to a plus address. `not_sent` says nothing about the mailbox',
      'arrived',
    ),
    detail: field(
      Text,
      'What happened, and what to change',
      'Mail for forwards+0@example.net arrives in INBOX.',
    ),
  },
  { description: 'The last test of a plus address of the forward mailbox, after saving or on request' },
)
export type PlusAddressTest = Static<typeof PlusAddressTest>

nameSchemas({ PlusAddressTest })
