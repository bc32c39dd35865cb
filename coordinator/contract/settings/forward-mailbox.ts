import { type Static, Type } from 'typebox'
import { nameSchemas } from '../names.ts'
import { field, Int, orNull, query, Text, Truth } from '../schemas.ts'
import { imapMailboxFields } from './imap-mailbox.ts'
import { PlusAddressTest } from './plus-address.ts'
import { line, mailbox } from './setting-fields.ts'

export const ForwardMailboxRestart = query({
  restart_monitors: Type.Optional(
    field(
      Truth,
      'Needed if the address changes while monitors use it. They become pending until their forwards have ' +
        'the new address',
      false,
    ),
  ),
})

export const ForwardMailbox = query({
  ...imapMailboxFields,
  address: mailbox('Its address. Mail for `name+anything@` must arrive there too', 'forwards@example.net'),
  user: Type.Optional(line('The user name. Default: the address', 'forwards@example.net')),
  ...ForwardMailboxRestart.properties,
  require_plus_address: Type.Optional(
    field(Truth, 'Save nothing if a message to a plus address is rejected or not found', true),
  ),
})

export const ForwardMailboxStatus = Type.Object({
  mailbox: Type.Union([ForwardMailbox, Type.Null()], { description: 'Its settings; null if none are set' }),
  address: field(
    orNull(Text),
    "The address in use: that of `mailbox`, or else of the built-in probe's account if that can serve",
    'forwards@example.net',
  ),
  monitors: field(Int, 'How many monitors need it', 12),
  problem: field(orNull(Text), 'What the probes report; null if none has a problem with it', null),
  plus_address: Type.Optional(PlusAddressTest),
})
export type ForwardMailboxStatus = Static<typeof ForwardMailboxStatus>

nameSchemas({ ForwardMailbox, ForwardMailboxStatus })
